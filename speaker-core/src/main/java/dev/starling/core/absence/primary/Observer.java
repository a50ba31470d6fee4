package dev.starling.core.absence.primary;

import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.protocol.Facts;
import dev.starling.core.absence.primary.protocol.Facts.StandbyCheck;
import dev.starling.core.absence.primary.protocol.KnownHost;
import dev.starling.core.absence.primary.protocol.PromotionObstacle;
import dev.starling.core.ownership.placement.LocalHealth;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.Takeover;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns what the probes and the health checks have shown into the {@link Facts} by which the state
 * machine promotes and demotes a primary.
 *
 * <p>The machine takes each fact as certain, so this class decides each doubt on the safe side:
 *
 * <ul>
 *   <li>n1's speaker has just started, and no check has ended. A primary counts as healthy, and a
 *       standby as unhealthy. Otherwise a restart would make a working primary look dead, or pass
 *       an untested standby for a good copy.
 *   <li>n1's {@code takeoverDelay} is longer than n2's. n2 subtracts the difference from n1's
 *       silence, or it would be promoted before n1 has demoted itself.
 *   <li>The files differ on whether n1 may be the primary. It then counts as one that may.
 * </ul>
 */
final class Observer {
  private final KnownPeers peers;
  private final Fences fences;
  private final LocalHealth health;

  /** The services whose checks with {@code when: standby} pass. */
  private final Set<String> following = new HashSet<>();

  Observer(KnownPeers peers, Fences fences, LocalHealth health) {
    this.peers = peers;
    this.fences = fences;
    this.health = health;
  }

  void plan(Plan plan) {
    following.retainAll(
        plan.services().stream().map(ServicePlan::name).collect(Collectors.toSet()));
  }

  void standbyChecked(PrimaryReport.StandbyChecked result) {
    following.remove(result.service());
    if (result.passing()) {
      following.add(result.service());
    }
  }

  Facts.Application application(Replica replica) {
    ServicePlan service = replica.service();
    if (service == null) {
      return new Facts.Application(/* healthy= */ true, StandbyCheck.NONE, /* lagNanos= */ 0);
    }
    String name = service.name();
    // Until its first result, a primary must not pass for dead, nor a standby for a good copy.
    boolean healthy =
        health.isTested(name) ? !health.failsChecks(name) : replica.state().role().mayWrite();
    StandbyCheck result = following.contains(name) ? StandbyCheck.PASSING : StandbyCheck.FAILING;
    Takeover takeover = replica.takeover();
    return new Facts.Application(
        healthy, takeover.checksStandby() ? result : StandbyCheck.NONE, takeover.checkLagNanos());
  }

  boolean passesAllChecks(Replica replica) {
    ServicePlan service = replica.service();
    return service == null || health.of(service.name()) == ServiceHealth.HEALTHY;
  }

  /** A host that only votes has no setting, and goes by its peers'. */
  static long delayNanos(Replica replica, Map<String, Declared> declared) {
    return replica.service() != null
        ? replica.takeover().delayNanos()
        : declared.values().stream()
            .filter(Declared::candidate)
            .mapToLong(Declared::delayNanos)
            .max()
            .orElse(replica.takeover().delayNanos());
  }

  List<KnownHost> peers(Replica replica, Map<String, Declared> declared, long nowNanos) {
    long delayNanos = delayNanos(replica, declared);
    List<KnownHost> all = new ArrayList<>();
    for (KnownPeer peer : peers.all()) {
      Declared entry = declared.get(peer.node);
      // A peer with a longer delay may take that much longer to demote itself.
      long extraNanos = entry == null ? 0 : Math.max(0, entry.delayNanos() - delayNanos);
      var silence =
          new KnownHost.Silence(
              Math.max(0, peer.probe.hostSilentNanos(nowNanos) - extraNanos),
              Math.max(0, peer.probe.speakerSilentNanos(nowNanos) - extraNanos),
              peer.probe.hearsUs(nowNanos));
      all.add(
          new KnownHost(
              peer.node,
              peer.contact(replica),
              entry == null ? null : entry.report(),
              isCandidate(peer, entry, replica.service()),
              peer.setup(fences.exist()),
              silence));
    }
    return all;
  }

  /** An edit reaches each host at another time, so the word of either file is enough. */
  private static boolean isCandidate(
      KnownPeer peer, @Nullable Declared entry, @Nullable ServicePlan service) {
    if (entry != null && entry.candidate()) {
      return true;
    }
    return service == null
        ? entry == null
        : (peer.isListed() || entry == null)
            && !peer.votesOnly()
            && service.eligibility().of(peer.node) != null;
  }

  /** Returns the missing hosts that may be the primary of a service, and that answer. */
  List<String> answering(Facts facts, long nowNanos) {
    return facts.peers().stream()
        .filter(peer -> peer.candidate() && !peer.isMember() && !peer.isOut())
        .map(KnownHost::name)
        .filter(node -> peers.get(node).probe.answers(nowNanos))
        .toList();
  }

  /** The machine cannot tell a host that answers from one whose silence has just begun. */
  PromotionObstacle.Reason shown(PromotionObstacle obstacle, long nowNanos) {
    boolean justSilent =
        obstacle.reason() == PromotionObstacle.Reason.HOST_ANSWERS
            && !peers.get(obstacle.peer()).probe.answers(nowNanos);
    return justSilent ? PromotionObstacle.Reason.SILENCE : obstacle.reason();
  }
}
