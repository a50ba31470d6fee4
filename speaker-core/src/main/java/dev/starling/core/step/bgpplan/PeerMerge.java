package dev.starling.core.step.bgpplan;

import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Router;
import dev.starling.membership.MemberId;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Merges the peers of all sources into one BGP instance. */
public final class PeerMerge {
  private static final int ID_FIRST_BYTES = 223;

  private final String node;
  private final InetAddress bind;

  public PeerMerge(String node, InetAddress bind) {
    this.node = node;
    this.bind = bind;
  }

  /**
   * Merges the peers of the settings with others. Of two with one address the earlier wins.
   *
   * @param others the peers from Kubernetes, explicit ones before discovered ones
   * @param rejected what the sources have rejected themselves
   * @param before the last result. Its AS and router ID stay while an unchanged peer uses them,
   *     because a change of either resets every session
   */
  public Peering merge(
      BgpSettings settings, List<PeerCandidate> others, List<Rejection> rejected, Peering before) {
    List<Rejection> out = new ArrayList<>(rejected);
    List<PeerCandidate> peers =
        distinct(Stream.concat(settings.peers().stream(), others.stream()).toList(), out);
    List<PeerCandidate> running = peers.stream().filter(peer -> isRunning(peer, before)).toList();
    long lastAs = before.router().as();
    long as =
        running.stream().anyMatch(peer -> peer.routerAs() == lastAs) ? lastAs : as(peers, lastAs);
    removeIf(
        peers,
        out,
        "localAsDiffers",
        peer -> isInternal(peer) && peer.neighbor().localAs() != as,
        "an iBGP peer needs the local AS that this node's other sessions use, " + as);
    ServiceIp id = id(peers, running, settings, before);
    Predicate<PeerCandidate> wantsOtherId =
        peer -> peer.routerId() != null && !id.equals(peer.routerId());
    if (settings.routerId() != null
        || peers.stream().anyMatch(peer -> id.equals(peer.routerId()))) {
      removeIf(
          peers,
          out,
          "routerIdDiffers",
          wantsOtherId,
          "all peers of a node share one router ID, which is " + id);
    } else {
      String detail =
          "its router ID would reset the other sessions, so it uses "
              + id
              + " until the speaker restarts";
      peers.stream()
          .filter(wantsOtherId)
          .forEach(peer -> out.add(new Rejection(peer.origin(), "routerIdPending", detail, true)));
    }
    List<Neighbor> neighbors = peers.stream().map(PeerCandidate::neighbor).toList();
    return new Peering(
        new Router(as, id, settings.listenPort(), neighbors, settings.staticBfd()), peers, out);
  }

  private static List<PeerCandidate> distinct(List<PeerCandidate> all, List<Rejection> out) {
    Map<PeerAddress, PeerCandidate> byAddress = new LinkedHashMap<>();
    for (PeerCandidate peer : all) {
      PeerAddress address = peer.neighbor().address();
      PeerCandidate first = byAddress.get(address);
      if (first != null) {
        String detail = first.origin() + " has the same address, " + address.text();
        out.add(new Rejection(peer.origin(), "overridden", detail, false));
      } else if (byAddress.size() == Router.PEERS_MAX) {
        String detail = "a node has at most " + Router.PEERS_MAX + " peers";
        out.add(new Rejection(peer.origin(), "tooManyPeers", detail, true));
      } else {
        byAddress.put(address, peer);
      }
    }
    return new ArrayList<>(byAddress.values());
  }

  /* An eBGP peer can be shown any local AS, so an iBGP peer decides if there is one. */
  private static long as(List<PeerCandidate> peers, long before) {
    List<Long> wanted =
        peers.stream()
            .filter(PeerMerge::isInternal)
            .map(peer -> peer.neighbor().localAs())
            .toList();
    if (wanted.isEmpty()) {
      wanted = peers.stream().map(PeerCandidate::routerAs).toList();
    }
    if (wanted.isEmpty()) {
      return Router.NONE.as();
    }
    return wanted.contains(before) ? before : wanted.getFirst();
  }

  private static boolean isInternal(PeerCandidate peer) {
    return peer.neighbor().remoteAs().isInternalTo(peer.neighbor().localAs());
  }

  private ServiceIp id(
      List<PeerCandidate> peers,
      List<PeerCandidate> running,
      BgpSettings settings,
      Peering before) {
    if (settings.routerId() != null) {
      return settings.routerId();
    }
    ServiceIp last = before.router().id();
    if (running.stream()
        .anyMatch(peer -> peer.routerId() == null || last.equals(peer.routerId()))) {
      return last;
    }
    List<ServiceIp> wanted =
        peers.stream().map(PeerCandidate::routerId).filter(Objects::nonNull).toList();
    if (wanted.isEmpty()) {
      return defaultId();
    }
    return wanted.contains(last) ? last : wanted.getFirst();
  }

  /** Whether the last result had the peer, with the same AS and router ID. */
  private static boolean isRunning(PeerCandidate peer, Peering before) {
    return before.peers().stream()
        .anyMatch(
            last ->
                last.neighbor().address().equals(peer.neighbor().address())
                    && last.routerAs() == peer.routerAs()
                    && Objects.equals(last.routerId(), peer.routerId()));
  }

  /* A node without IPv4 gets a hash of its name, in the unicast range that older routers demand. */
  private ServiceIp defaultId() {
    ServiceIp own = new ServiceIp(bind);
    if (!own.isIpv6() && !bind.isAnyLocalAddress()) {
      return own;
    }
    long hash = MemberId.hash(node);
    byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt((int) hash).array();
    bytes[0] = (byte) (1 + Math.floorMod(hash >> Integer.SIZE, ID_FIRST_BYTES));
    return FieldCodec.ip(bytes);
  }

  private static void removeIf(
      List<PeerCandidate> peers,
      List<Rejection> out,
      String reason,
      Predicate<PeerCandidate> conflicts,
      String detail) {
    peers.stream()
        .filter(conflicts)
        .forEach(peer -> out.add(new Rejection(peer.origin(), reason, detail, true)));
    peers.removeIf(conflicts);
  }
}
