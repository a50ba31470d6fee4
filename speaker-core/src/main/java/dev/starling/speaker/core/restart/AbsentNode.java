package dev.starling.speaker.core.restart;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.speaker.core.time.Delays;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.core.time.PeerWait;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A node whose speaker is gone for a restart, while its grace runs. */
final class AbsentNode {
  /**
   * The node's last known state.
   *
   * @param planned false after a crash
   * @param addresses the node's address on the segment of each local link that it shares
   * @param held the IPs that it held until a failback
   */
  record Departure(
      String node,
      MemberId member,
      boolean planned,
      int graceMillis,
      Set<MacAddress> macs,
      SortedMap<String, ServiceIp> addresses,
      List<ServiceIp> held) {
    Departure at(SortedMap<String, ServiceIp> present) {
      return new Departure(node, member, planned, graceMillis, macs, present, held);
    }

    boolean hasMac(String mac) {
      return MacAddress.parse(mac).filter(macs::contains).isPresent();
    }
  }

  Departure departure;
  final long endNanos;

  /** The members that saw the node leave, and so may honour its grace too. */
  final Set<MemberId> peersAtDeparture;

  /** The peers among those that a merge has brought back, until they have declared the grace. */
  final Set<MemberId> rejoined = new HashSet<>();

  /** The IPs that another host has announced, or that this node resumes. */
  final Set<ServiceIp> moved = new HashSet<>();

  /** The probes of the node's kernel, on each link where this speaker is its proxy. */
  final SortedMap<String, HostMonitor> monitors = new TreeMap<>();

  /** Replaces the monitors if this speaker would take over only IPs that a provider routes. */
  final EchoMonitor echo = new EchoMonitor();

  /** By link, for each of the monitors. */
  final Map<String, DeadHostCheck> checks = new HashMap<>();

  /** The wait for the peers to declare the grace too. */
  final PeerWait declarations = new PeerWait(Delays.SKEW_NANOS);

  /** The node that answers for each IP in the absent node's name, by the last election. */
  SortedMap<ServiceIp, String> proxies = new TreeMap<>();

  /** The IPs for which this speaker answers as the proxy. Replaced, never modified. */
  Set<ServiceIp> answered = Set.of();

  /** What the node's next speaker may resume: its holds, then the IPs whose proxy this node is. */
  List<ServiceIp> declared;

  /** Whether the previous speaker left this grace, for a peer that may well be running. */
  boolean restored;

  /** The other IPs wait for it too, but an answer could lead their clients to the wrong host. */
  Predicate<ServiceIp> isKnownToServe = _ -> true;

  /** When its kernel last answered this speaker; 0 if never. */
  long lastHeardNanos;

  AbsentNode(Departure departure, Set<MemberId> peersAtDeparture, long nowNanos) {
    this.peersAtDeparture = peersAtDeparture;
    this.departure = departure;
    declared = departure.held;
    endNanos = Instants.after(nowNanos, departure.graceMillis);
  }

  /** Takes the proxies of an election, in which this speaker's node is {@code self}. */
  void elected(SortedMap<ServiceIp, String> next, String self) {
    proxies = next;
    Stream<ServiceIp> proxied = next.keySet().stream().filter(ip -> self.equals(next.get(ip)));
    declared = Stream.concat(departure.held.stream(), proxied).distinct().toList();
  }

  /** Probes on exactly these links from now on. */
  void monitor(Set<String> links, long listeningNanos) {
    monitors.keySet().retainAll(links);
    checks.keySet().retainAll(links);
    departure.addresses.forEach(
        (link, target) -> {
          if (links.contains(link)) {
            monitors.computeIfAbsent(
                link, _ -> new HostMonitor(link, target, departure.macs, listeningNanos));
          }
        });
  }
}
