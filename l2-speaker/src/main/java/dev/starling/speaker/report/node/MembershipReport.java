package dev.starling.speaker.report.node;

import dev.starling.core.absence.stall.StallStatus;
import dev.starling.core.step.wire.Protocol;
import dev.starling.membership.MembershipStatus;
import dev.starling.status.node.GroupStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Converts the state of the membership for the status. */
public final class MembershipReport {

  /** Every supported release has these features. Programs may look them up by name. */
  private static final List<String> COMMON_FEATURES =
      List.of(
          ("extension-fields link-checks service-lists placement reports restart-grace"
                  + " quorum-lease stale-plans stall-grace firewall-grace check-weights"
                  + " health-challenges even-spread balance service-probes balance-sessions"
                  + " network-hint protocol-0.4 protocol-0.5")
              .split(" ", -1));

  private MembershipReport() {}

  public static GroupStatus of(
      MembershipStatus status, List<String> outdatedNodes, StallStatus stalls, long nowNanos) {
    Map<String, Long> drops = new TreeMap<>();
    status.drops().forEach((reason, n) -> drops.put(reason.name().toLowerCase(Locale.ROOT), n));
    return new GroupStatus(
        capabilities(outdatedNodes),
        status.cluster(),
        status.counts(),
        drops,
        status.keys(),
        status.peers().stream().map(MembershipReport::peer).toList(),
        status.problem(),
        stalls.effectiveNanos() / 1_000_000,
        stalls.obstacle(),
        stalls.latest().stream().map(each -> stall(each, nowNanos)).toList(),
        status.strained());
  }

  private static List<GroupStatus.Capability> capabilities(List<String> outdatedNodes) {
    List<GroupStatus.Capability> all = new ArrayList<>();
    COMMON_FEATURES.forEach(
        name -> all.add(new GroupStatus.Capability(name, /* active= */ true, List.of())));
    String newest = "protocol-" + Protocol.CURRENT.release();
    all.add(new GroupStatus.Capability(newest, outdatedNodes.isEmpty(), outdatedNodes));
    return all;
  }

  private static GroupStatus.Peer peer(MembershipStatus.PeerState peer) {
    return new GroupStatus.Peer(
        peer.node(), peer.expected(), peer.member(), peer.newestKeyId(), peer.lastHeardMillis());
  }

  private static GroupStatus.Stall stall(StallStatus.Entry stall, long nowNanos) {
    long ageMillis = (nowNanos - stall.sinceNanos()) / 1_000_000;
    return new GroupStatus.Stall(stall.node(), stall.millis(nowNanos), stall.outcome(), ageMillis);
  }
}
