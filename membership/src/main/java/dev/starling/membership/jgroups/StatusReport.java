package dev.starling.membership.jgroups;

import dev.starling.membership.MasterKey;
import dev.starling.membership.MemberId;
import dev.starling.membership.MembershipStatus;
import dev.starling.membership.MembershipStatus.PeerState;
import dev.starling.membership.Rotation;
import dev.starling.membership.jgroups.peers.ExpectedHosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jgroups.PhysicalAddress;

/** Assembles the status of keys and peers. */
final class StatusReport {
  static final int NOT_HEARD = 0;

  private final Gate gate;
  private final ExpectedHosts hosts;
  private final NavigableMap<MemberId, Optional<PhysicalAddress>> others;
  private final long nowNanos;

  /**
   * Creates a report as of {@code nowNanos}.
   *
   * @param others the other members of the view, each with its address if that is known
   */
  StatusReport(
      Gate gate,
      ExpectedHosts hosts,
      NavigableMap<MemberId, Optional<PhysicalAddress>> others,
      long nowNanos) {
    this.gate = gate;
    this.hosts = hosts;
    this.others = others;
    this.nowNanos = nowNanos;
  }

  /** The id of each other member's newest key, or {@link #NOT_HEARD}. */
  NavigableMap<MemberId, Integer> newestByMember() {
    NavigableMap<MemberId, Integer> newest = new TreeMap<>();
    others.forEach(
        (member, address) ->
            newest.put(
                member,
                address
                    .flatMap(gate::source)
                    .map(source -> source.heard().newestId())
                    .orElse(NOT_HEARD)));
    return newest;
  }

  List<MembershipStatus.Key> keys() {
    Rotation rotation = gate.rotation();
    List<String> laggards =
        rotation.laggards(newestByMember()).stream().map(this::nodeName).toList();
    List<MembershipStatus.Key> keys = new ArrayList<>();
    for (Rotation.Held held : rotation.held()) {
      boolean newest = keys.isEmpty();
      keys.add(
          new MembershipStatus.Key(
              held.key().name(),
              newest,
              held.listed(),
              millisSince(held.sinceNanos()),
              newest ? laggards : List.of()));
    }
    return keys;
  }

  List<PeerState> peers() {
    NavigableMap<String, PeerState> peers = new TreeMap<>();
    for (ExpectedHosts.Host host : hosts.list()) {
      Optional<MemberId> member =
          others.keySet().stream().filter(other -> other.node() == host.node()).findFirst();
      PhysicalAddress address = member.flatMap(this::addressOf).orElse(host.address());
      long expectedMillis = millisSince(hosts.sinceNanos(host.node(), nowNanos));
      peers.put(host.name(), peer(host.name(), true, expectedMillis, member.isPresent(), address));
    }
    for (Map.Entry<MemberId, Optional<PhysicalAddress>> other : others.entrySet()) {
      if (hosts.of(other.getKey().node()).isEmpty()) {
        String name = other.getKey().toString();
        other
            .getValue()
            .ifPresent(
                address ->
                    peers.put(
                        name,
                        peer(
                            name,
                            /* expected= */ false,
                            /* expectedMillis= */ 0,
                            /* member= */ true,
                            address)));
      }
    }
    return List.copyOf(peers.values());
  }

  private PeerState peer(
      String name, boolean expected, long expectedMillis, boolean member, PhysicalAddress address) {
    Optional<Gate.Source> source = gate.source(address);
    return new PeerState(
        name,
        expected,
        expectedMillis,
        member,
        source.map(known -> MasterKey.name(known.heard().newestId())).orElse(""),
        source.map(known -> millisSince(known.lastNanos())).orElse(MembershipStatus.NEVER));
  }

  private Optional<PhysicalAddress> addressOf(MemberId member) {
    return others.getOrDefault(member, Optional.empty());
  }

  private String nodeName(MemberId member) {
    return hosts.of(member.node()).map(ExpectedHosts.Host::name).orElse(member.toString());
  }

  /* A datagram may arrive while the report is made, and a negative age would mean "never". */
  private long millisSince(long nanos) {
    return Math.max(0, nowNanos - nanos) / 1_000_000;
  }
}
