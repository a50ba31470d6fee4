package dev.starling.speaker.report.node;

import dev.starling.membership.HostProbeStatus;
import dev.starling.membership.MembershipStatus;
import dev.starling.speaker.core.Capability;
import dev.starling.speaker.core.stall.StallStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts the membership status to status fields and metric values. */
final class MembershipReport {

  private MembershipReport() {}

  /** As text, numbers, flags, lists and maps of such. */
  static SortedMap<String, Object> fields(
      MembershipStatus status,
      HostProbeStatus<String> hostProbe,
      List<Capability.Support> capabilities,
      StallStatus stalls,
      long nowNanos) {
    SortedMap<String, Object> fields = new TreeMap<>();
    fields.put("cluster", status.cluster());
    fields.put("problem", status.problem());
    fields.put("strained", status.strained());
    fields.put("keys", status.keys().stream().map(MembershipReport::key).toList());
    fields.put("peers", status.peers().stream().map(MembershipReport::peer).toList());
    fields.put("capabilities", capabilities.stream().map(MembershipReport::capability).toList());
    fields.put("hostProbe", hostProbe(hostProbe));
    fields.put("stallGraceMillis", stalls.graceNanos() / 1_000_000);
    fields.put("stallGraceObstacle", stalls.obstacle());
    fields.put("stalls", stalls.latest().stream().map(each -> stall(each, nowNanos)).toList());
    fields.put("counts", counts(status.counts()));
    fields.put("drops", drops(status));
    return fields;
  }

  /** Datagrams refused, by reason, in lower case. */
  static SortedMap<String, Long> drops(MembershipStatus status) {
    SortedMap<String, Long> drops = new TreeMap<>();
    status.drops().forEach((reason, n) -> drops.put(reason.name().toLowerCase(Locale.ROOT), n));
    return drops;
  }

  /** How many members, this one included, hold each key that this one holds. */
  static SortedMap<String, Long> keyHolders(MembershipStatus status) {
    List<MembershipStatus.PeerState> members =
        status.peers().stream().filter(MembershipStatus.PeerState::member).toList();
    SortedMap<String, Long> holders = new TreeMap<>();
    for (MembershipStatus.Key key : status.keys()) {
      long others = members.stream().filter(peer -> peer.newestKeyId().equals(key.id())).count();
      holders.put(key.id(), others + 1);
    }
    return holders;
  }

  private static Map<String, Object> capability(Capability.Support support) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", support.capability().word());
    fields.put("active", support.isActive());
    fields.put("waitingFor", support.waitingFor());
    return fields;
  }

  private static Map<String, Object> hostProbe(HostProbeStatus<String> status) {
    SortedMap<String, Object> hosts = new TreeMap<>();
    status.hosts().forEach((node, kernel) -> hosts.put(node, kernel.word()));
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("state", status.state().word());
    fields.put("waitingFor", status.waitingFor().stream().sorted().toList());
    fields.put("hosts", hosts);
    fields.put("probes", status.counts().probes());
    fields.put("checks", status.counts().checks());
    fields.put("reports", status.counts().reports());
    fields.put("suspicions", status.counts().suspicions());
    return fields;
  }

  private static Map<String, Object> stall(StallStatus.Entry stall, long nowNanos) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("node", stall.node());
    fields.put("millis", stall.millis(nowNanos));
    fields.put("outcome", stall.outcome());
    fields.put("ageMillis", (nowNanos - stall.sinceNanos()) / 1_000_000);
    return fields;
  }

  private static Map<String, Object> key(MembershipStatus.Key key) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", key.id());
    fields.put("newest", key.newest());
    fields.put("listed", key.listed());
    fields.put("ageMillis", key.ageMillis());
    fields.put("laggards", key.laggards());
    return fields;
  }

  private static Map<String, Object> peer(MembershipStatus.PeerState peer) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("node", peer.node());
    fields.put("expected", peer.expected());
    fields.put("member", peer.member());
    fields.put("newestKeyId", peer.newestKeyId());
    fields.put("lastHeardMillis", peer.lastHeardMillis());
    return fields;
  }

  private static Map<String, Object> counts(MembershipStatus.Counts counts) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("sealed", counts.sealed());
    fields.put("opened", counts.opened());
    fields.put("sendFailures", counts.sendFailures());
    fields.put("knocks", counts.knocks());
    fields.put("portsUnreachable", counts.portsUnreachable());
    fields.put("suspicions", counts.suspicions());
    fields.put("suspicionsTakenBack", counts.suspicionsTakenBack());
    fields.put("merges", counts.merges());
    return fields;
  }
}
