package dev.starling.kube.pod.termination;

import dev.starling.kube.client.json.JsonTree;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether this speaker is the last on its node with the capability {@code NET_ADMIN}, and so
 * must remove its nftables table before it exits.
 *
 * <p>A speaker that ends may leave its forwarding rules in the kernel, so that open connections
 * survive until the next speaker takes the rules over. Suppose that an operator deletes the
 * DaemonSet, or rolls out a template without {@code NET_ADMIN}. No later speaker could then change
 * or remove the table, and it would stay on the host. In doubt the answer is no, because removing
 * the rules in an ordinary restart would break connections. {@code NetAdminTest} shows each case.
 */
final class NetAdmin {
  private static final String CONTAINER = "speaker";
  private static final Set<String> NAMES = Set.of("NET_ADMIN", "CAP_NET_ADMIN", "ALL");

  private NetAdmin() {}

  /**
   * Returns whether the DaemonSet is deleted, or its template takes the capability away. An object
   * that does not exist has no fields, and one that is not known is null.
   */
  static boolean endsWith(@Nullable JsonTree pod, @Nullable JsonTree daemonSet) {
    if (daemonSet == null) {
      return false;
    }
    if (daemonSet.fields().isEmpty() || Termination.isDeleted(daemonSet)) {
      return true;
    }
    return pod != null
        && hasSpeaker(pod, /* capable= */ true)
        && hasSpeaker(daemonSet.at("spec", "template"), /* capable= */ false);
  }

  private static boolean hasSpeaker(JsonTree pod, boolean capable) {
    return pod.objects("spec", "containers").stream()
        .filter(container -> container.text("name").equals(CONTAINER))
        .anyMatch(container -> isCapable(container.at("securityContext")) == capable);
  }

  /** A container that lists no capability may be privileged. */
  private static boolean isCapable(JsonTree context) {
    List<String> added = context.texts("capabilities", "add");
    return added.isEmpty() || added.stream().anyMatch(NAMES::contains);
  }
}
