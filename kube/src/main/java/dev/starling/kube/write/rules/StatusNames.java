package dev.starling.kube.write.rules;

import dev.starling.kube.model.ObjectName;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Derives the name of a status object, which records that a node announces a Service, from that
 * Service and that node.
 *
 * <p>When a Service moves from n1 to n2, n2 creates its own object and n1 deletes its own. With one
 * name for the Service, n1's late deletion could remove what n2 has just written. With random
 * names, a retry or a restarted speaker would create a second object. Anyone can also recompute the
 * name from an object's labels, which tells Starling's objects from MetalLB's, so that those are
 * left alone.
 *
 * <p>The names must therefore stay the same in every release, which {@code StatusNamesTest} checks.
 */
public final class StatusNames {
  /** Kubernetes' limit for a label value. */
  static final int LABEL_LENGTH_MAX = 63;

  private static final int SHORTENED_DIGITS = 10;
  private static final int NAME_DIGITS = 20;

  private StatusNames() {}

  /** Returns {@code l2-} followed by 80 bits of a hash of the Service and the node. */
  public static String name(ObjectName service, String nodeLabel) {
    return AnnouncingProtocol.LAYER2.objectName(service, nodeLabel);
  }

  static String hash(ObjectName service, String nodeLabel) {
    return digits(service.namespace() + "/" + service.name() + "/" + nodeLabel, NAME_DIGITS);
  }

  /**
   * Returns {@code text} as a label value. A node name may have 253 characters, so a text that is
   * too long is truncated and gets a hash as its suffix.
   */
  public static String label(String text) {
    if (text.length() <= LABEL_LENGTH_MAX) {
      return text;
    }
    int kept = LABEL_LENGTH_MAX - 1 - SHORTENED_DIGITS;
    return text.substring(0, kept) + "-" + digits(text, SHORTENED_DIGITS);
  }

  private static String digits(String text, int count) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      byte[] hash = sha256.digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash).substring(0, count);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
