package dev.starling.kube.plan.bgp;

import dev.starling.frr.model.Password;
import dev.starling.frr.model.Router;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.bgp.BgpObject;
import dev.starling.kube.model.bgp.BgpObjects;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Takes the passwords of BGP sessions from Secrets, and records which Secrets a plan needs, so that
 * only those are watched.
 *
 * <p>A router that expects a password drops every packet without it. So a peer does not start until
 * its Secret has been read. And if that Secret is later deleted or damaged, the last password stays
 * in force and the fault is reported; otherwise every node that uses it would lose its session at
 * once. {@code ObjectPeersTest.aSessionNeverStartsWithoutItsPasswordAndNeverLosesIt} shows both.
 */
final class Passwords {
  private static final String BASIC_AUTH = "kubernetes.io/basic-auth";

  private final Map<String, Password> lastKnown = new HashMap<>();
  private final Set<String> used = new HashSet<>();
  private final SortedSet<ObjectName> needed = new TreeSet<>();
  private BgpObjects objects = BgpObjects.NONE;
  private Rejections rejections = new Rejections();

  /** Starts the next plan. */
  void advance(BgpObjects next, Rejections nextRejections) {
    objects = next;
    rejections = nextRejections;
    lastKnown.keySet().retainAll(used);
    used.clear();
    needed.clear();
  }

  Set<ObjectName> needed() {
    return Set.copyOf(needed);
  }

  /** Returns the password of a BGPPeer's Secret. */
  Password ofPeer(ObjectName secret) {
    return get(
        secret,
        "peer",
        spec -> {
          if (!spec.text(BgpObject.SECRET_TYPE).equals(BASIC_AUTH)) {
            throw unusable(secret, "must have the type " + BASIC_AUTH);
          }
          return entry(secret, spec, BgpObject.PASSWORD, "has no key password");
        });
  }

  /** Returns the entry with the node's name, or else the shared one. */
  Password ofNode(ObjectName secret, String node) {
    return get(
        secret,
        "node",
        spec -> {
          boolean own = spec.has(BgpObject.NODE_PASSWORD);
          String key = own ? BgpObject.NODE_PASSWORD : BgpObject.PASSWORD;
          return entry(secret, spec, key, "has neither the key " + node + " nor password");
        });
  }

  private Password get(ObjectName secret, String use, Function<Spec, Password> reader) {
    if (!needed.contains(secret) && needed.size() == Router.PEERS_MAX) {
      throw unusable(secret, "is beyond the limit of " + Router.PEERS_MAX + " Secrets");
    }
    needed.add(secret);
    String key = use + " " + secret;
    used.add(key);
    try {
      Password password = reader.apply(specOf(secret));
      lastKnown.put(key, password);
      return password;
    } catch (InvalidObjectException e) {
      Password last = lastKnown.get(key);
      if (last == null) {
        throw e;
      }
      rejections.fault("Secret " + secret, e.reason(), e.detail() + "; the last password stays");
      return last;
    }
  }

  private Spec specOf(ObjectName secret) {
    List<BgpObject> found = objects.known().get(secret.secretKey());
    String error = objects.errors().get(secret.secretKey());
    if (found == null) {
      throw error == null
          ? new PendingSecretException()
          : unusable(secret, "cannot be read: " + error + remedy(error));
    }
    if (found.isEmpty()) {
      throw unusable(secret, "does not exist");
    }
    return Spec.of(found.getFirst());
  }

  private static String remedy(String error) {
    return error.startsWith("403")
        ? "; add its name to the chart's bgp.passwordSecrets,"
            + " or to resourceNames in the Role starling-speaker-bgp"
        : "";
  }

  private static Password entry(ObjectName secret, Spec spec, String key, String ifMissing) {
    if (!spec.has(key)) {
      throw unusable(secret, ifMissing);
    }
    try {
      // A Secret that was made from a file or by echo ends with a line break.
      return new Password(spec.text(key).replaceFirst("\r?\n\\z", ""));
    } catch (IllegalArgumentException | InvalidObjectException _) {
      throw unusable(secret, "needs a password of 1 to 80 ASCII characters without blanks");
    }
  }

  private static InvalidObjectException unusable(ObjectName secret, String why) {
    return new InvalidObjectException("secretUnusable", "the Secret " + secret + " " + why);
  }
}
