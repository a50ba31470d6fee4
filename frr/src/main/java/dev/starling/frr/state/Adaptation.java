package dev.starling.frr.state;

import dev.starling.election.ServiceIp;
import dev.starling.frr.commands.Topology;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Needs;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.frr.state.FrrState.BfdState;
import dev.starling.frr.state.FrrState.SessionState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the desired state to this node. It chooses multihop BFD for a distant iBGP peer, names the
 * next hops that bgpd cannot find, and turns off an echo mode that would only reset the session.
 */
public final class Adaptation {
  private static final int FIRST_MULTICAST_OCTET = 224;

  /** What the topology said of a peer. It is asked again when the session comes up. */
  private record Path(boolean established, boolean far, List<ServiceIp> ipv4) {}

  private final Topology topology;
  private Map<Neighbor, Path> paths = Map.of();
  private Routing desired = Routing.NONE;
  private Routing effective = Routing.NONE;

  public Adaptation(Topology topology) {
    this.topology = topology;
  }

  /**
   * Returns what FRR should have, as the same object while that does not change.
   *
   * @param zebra whether zebra runs
   */
  @SuppressWarnings("ReferenceEquality") // The desired state is the same object until it changes.
  public Routing apply(
      Routing next, boolean zebra, Map<String, SessionState> sessions, Map<String, BfdState> bfd) {
    Router router = next.router();
    Map<Neighbor, Path> found = new HashMap<>();
    Map<PeerAddress, ServiceIp> nextHops = new HashMap<>();
    List<Neighbor> neighbors = new ArrayList<>();
    for (Neighbor peer : router.neighbors()) {
      Path path = path(peer, sessions.get(peer.address().text()));
      found.put(peer, path);
      BfdProfile profile =
          peer.bfd() == null ? null : usable(peer.bfd(), peer.address(), zebra, bfd);
      neighbors.add(peer.withBfd(profile, peer.multihop() || path.far));
      ServiceIp nextHop = zebra ? null : nextHop(peer, path.ipv4, router.id());
      if (nextHop != null) {
        nextHops.put(peer.address(), nextHop);
      }
    }
    paths = found;
    List<StaticBfdPeer> statics = new ArrayList<>();
    for (StaticBfdPeer peer : router.staticBfd()) {
      BfdProfile profile = usable(peer.profile(), peer.address(), zebra, bfd);
      statics.add(new StaticBfdPeer(peer.address(), peer.source(), peer.multihop(), profile));
    }
    var adapted = new Router(router.as(), router.id(), router.listenPort(), neighbors, statics);
    if (next != desired
        || !adapted.equals(effective.router())
        || !nextHops.equals(effective.nextHops())) {
      desired = next;
      effective = new Routing(adapted, next.routes(), next.med(), next.serving(), nextHops);
    }
    return effective;
  }

  private Path path(Neighbor peer, @Nullable SessionState session) {
    boolean established = session != null && session.isEstablished();
    Path known = paths.get(peer);
    if (known != null && (known.established || !established)) {
      return new Path(established, known.far, known.ipv4);
    }
    if (!(peer.address() instanceof PeerAddress.Ip(ServiceIp ip))) {
      return new Path(established, false, List.of());
    }
    boolean far = peer.isInternal() && peer.bfd() != null && topology.isBehindGateway(ip);
    ServiceIp local = null;
    if (peer.dualStack() && ip.isIpv6()) {
      local = peer.source() == null ? topology.towards(ip) : peer.source();
    }
    return new Path(established, far, local == null ? List.of() : topology.ipv4Beside(local));
  }

  /** On a link without IPv4 the router ID stands in, as it does with zebra. */
  private static @Nullable ServiceIp nextHop(Neighbor peer, List<ServiceIp> onLink, ServiceIp id) {
    if (!onLink.isEmpty()) {
      return onLink.contains(id) ? id : onLink.getFirst();
    }
    int octet = Byte.toUnsignedInt(id.address().getAddress()[0]);
    boolean unicast =
        octet > 0 && octet < FIRST_MULTICAST_OCTET && !id.address().isLoopbackAddress();
    boolean overIpv6 = peer.address() instanceof PeerAddress.Ip(ServiceIp ip) && ip.isIpv6();
    return peer.dualStack() && overIpv6 && unicast ? id : null;
  }

  private static BfdProfile usable(
      BfdProfile profile, PeerAddress peer, boolean zebra, Map<String, BfdState> bfd) {
    BfdState state = bfd.get(peer.text());
    boolean lost = state != null && state.echoesLost();
    return lost || (!zebra && Needs.echoNeedsZebra(peer, profile))
        ? profile.withoutEcho()
        : profile;
  }
}
