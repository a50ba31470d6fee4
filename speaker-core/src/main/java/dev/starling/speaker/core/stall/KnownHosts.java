package dev.starling.speaker.core.stall;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.linkcheck.LinkChecks;
import dev.starling.speaker.core.restart.HostMonitor;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** The addresses of the peers' hosts, by their present descriptions or else by their last ones. */
public record KnownHosts(
    MemberTable members,
    LinkChecks linkChecks,
    Predicate<String> isPeerMac,
    Function<String, Set<MacAddress>> lastMacs,
    Function<String, Map<String, ServiceIp>> lastAddresses) {
  /** Returns new probes of the member's kernel, by link. */
  Map<String, HostMonitor> monitors(MemberId member, long listeningNanos) {
    String node = members.nameOf(member);
    // A merge discards the descriptions. Of several links, that of the heartbeats is then unknown.
    boolean recalls = !members.hasFields(member) && lastAddresses.apply(node).size() == 1;
    Set<MacAddress> macs =
        recalls ? lastMacs.apply(node) : members.macsByNode().getOrDefault(node, new TreeSet<>());
    Map<String, ServiceIp> addresses =
        recalls ? lastAddresses.apply(node) : linkChecks.addressesOf(node);
    Map<String, HostMonitor> monitors = new TreeMap<>();
    // Before its first description no reply could count, and its links would seem silent.
    if (!macs.isEmpty()) {
      addresses.forEach(
          (link, ip) -> monitors.put(link, new HostMonitor(link, ip, macs, listeningNanos)));
    }
    return monitors;
  }
}
