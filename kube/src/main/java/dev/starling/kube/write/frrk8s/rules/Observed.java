package dev.starling.kube.write.frrk8s.rules;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.PeerAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the API server last had of frr-k8s's objects for this node. {@code FrrK8sClient} fills it
 * from its watches. It is all that {@link FrrK8sReconciler} knows of the stored routes, the loaded
 * routes and the sessions, because the speaker cannot ask FRR itself. An object that does not exist
 * is null.
 *
 * @param current whether the Node and the FRRConfiguration are being watched
 * @param error why a watch fails, beginning with the HTTP status of a refusal; empty if none does
 */
public record Observed(
    @Nullable Node node,
    @Nullable Stored stored,
    @Nullable NodeState state,
    List<Session> sessions,
    boolean current,
    String error) {
  /**
   * {@code hostname} is the label by which frr-k8s finds the node, and may differ from its name.
   */
  public record Node(String uid, String hostname) {}

  /** The FRRConfiguration. Each change of its spec raises {@code generation}. */
  public record Stored(String uid, int generation, Set<String> prefixes) {}

  /**
   * The FRRNodeState.
   *
   * @param failure why frr-k8s could not merge or load the configurations; empty if it could
   * @param networks the prefixes of FRR's running configuration
   */
  public record NodeState(String failure, Set<String> networks) {}

  /** A BGPSessionState of the default VRF. {@code peer} is spelled as a label. */
  public record Session(String peer, String bgp, String bfd) {}

  /** Returns the state of a speaker that cannot ask the API server. */
  public static Observed failed(String error) {
    return new Observed(
        /* node= */ null,
        /* stored= */ null,
        /* state= */ null,
        /* sessions= */ List.of(),
        /* current= */ false,
        error);
  }

  Set<String> storedPrefixes() {
    return stored == null ? Set.of() : stored.prefixes;
  }

  Set<String> networks() {
    return state == null ? Set.of() : state.networks;
  }

  @Nullable Session sessionWith(PeerAddress address) {
    String label = label(address);
    return sessions.stream().filter(each -> each.peer.equals(label)).findFirst().orElse(null);
  }

  /** frr-k8s writes an IPv6 address in full, with hyphens. */
  private static String label(PeerAddress address) {
    return address instanceof PeerAddress.Ip(ServiceIp ip) && ip.isIpv6()
        ? HexFormat.of().formatHex(ip.address().getAddress()).replaceAll("(.{4})(?!$)", "$1-")
        : address.text();
  }
}
