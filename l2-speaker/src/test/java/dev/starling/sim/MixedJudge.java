package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.time.Delays;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Line.Limit;
import dev.starling.histories.script.Line.Mark;
import dev.starling.histories.script.SimulatedKind;
import dev.starling.histories.script.Words;
import dev.starling.histories.search.Harm;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides which invariants apply at each moment of a mixed history, and what a fault excuses. */
final class MixedJudge {
  private static final int VERDICT_TICKS = 20;

  /** An owner that is cut off for this long runs {@code onRelease}. */
  private static final long CUT_OFF_MILLIS = 1_700;

  /** A lost lease causes {@code onRelease} after 1 s, which a slow loop can use up. */
  private static final long FENCED_MILLIS = 600;

  final Findings findings;
  final MixedInvariants invariants;
  final MixedClients clients;

  private final MixedSettings settings;
  private final List<MixedHost> hosts;
  private final MixedFaults faults;
  private final MixedExcuses excuses;
  private final MixedOutages outages;
  private final MixedCopies copies;

  /** Present under {@link Mark#OVERLAPPING}. */
  private @Nullable MixedMoves moves;

  /** Whether all invariants apply: under {@link Mark#STRICT}, and in each rest. */
  private boolean strict = true;

  private long ticks;

  /** For how long each host has lacked its lease. */
  private final Map<MixedHost, Long> lapsedMillis = new HashMap<>();

  MixedJudge(
      Cluster cluster,
      MixedSettings settings,
      List<MixedHost> hosts,
      MixedFaults faults,
      MixedExcuses excuses) {
    this.settings = settings;
    this.hosts = hosts;
    this.faults = faults;
    this.excuses = excuses;
    findings = new Findings(cluster);
    copies = new MixedCopies(cluster, hosts);
    invariants = new MixedInvariants(cluster, settings, hosts, copies, excuses, findings);
    outages = new MixedOutages(cluster, settings, hosts, copies, faults, excuses);
    clients = new MixedClients(cluster, settings, hosts, excuses);
    if (settings.promotes()) {
      hosts.forEach(host -> host.beforePromotion = () -> checkPromotion(host));
    }
  }

  /** A promotion follows the demotion, unless the old primary was cut off without a speaker. */
  private void checkPromotion(MixedHost next) {
    if (copies.promoted(next)) {
      findings.add(
          Harm.TWO_PRIMARIES, "a way back", next + " is promoted, and has missed a promotion");
    }
    for (MixedHost old : hosts) {
      if (old == next || !old.writable) {
        continue;
      }
      if (faults.all.stream().anyMatch(it -> hasKeptFromDemoting(it, old))) {
        excuses.count("two primaries", "a frozen host cannot demote itself");
      } else {
        String text = "two primaries: %s is promoted beside %s".formatted(next, old);
        findings.add(Harm.TWO_PRIMARIES, "two primaries", text);
      }
    }
  }

  private boolean hasKeptFromDemoting(MixedFault fault, MixedHost host) {
    // While its host answers, no other is promoted.
    return fault.strikes(host)
        && faults.all.stream()
            .anyMatch(
                it -> it.strikes(host) && !it.hitsTheSpeaker() && it.overMillis > fault.fromMillis)
        && (fault.kind == Kind.STALL
            || fault.kind == Kind.CRASH
            || fault.kind == Kind.RESTART
            || fault.kind == SimulatedKind.LATE_START)
        && (fault.overMillis > faults.nowMillis() - FENCED_MILLIS || host.hasInheritedPromotion());
  }

  boolean isStrict() {
    return strict;
  }

  @Nullable MixedHost primary() {
    return moves == null ? invariants.primary : moves.primary;
  }

  void expectOverlaps() {
    moves = new MixedMoves(settings, hosts, faults, excuses, primary());
    strict = false;
    invariants.holdTo(null);
  }

  void expectOperations() {
    beginRest();
    moves = null;
  }

  /** Accepts whichever host is the primary next, because the operator has asked for a move. */
  void expectMove() {
    invariants.release("a move");
    moves = new MixedMoves(settings, hosts, faults, excuses, null);
  }

  void allow(Limit limit) {
    excuses.count("waiver", "allow " + Words.of(limit));
    invariants.release("allow " + Words.of(limit));
    if (moves != null) {
      moves.allow(limit);
    }
  }

  void begins(MixedFault fault) {
    MixedHost host = fault.host;
    if (fault.kind == SimulatedKind.CLOSED_PORTS) {
      fileChanges();
    }
    if (strict && fault.isolates()) {
      hosts.forEach(each -> clients.excuse(each, "a partition"));
      if (fault.kind != SimulatedKind.ROUTE) {
        invariants.release("a partition");
      }
    }
    if (fault.kind == Kind.SWITCH && fault.millis >= CUT_OFF_MILLIS) {
      hosts.forEach(each -> clients.excuse(each, "an outage of the switch"));
    }
    if (fault.kind == Kind.STOP || fault.kind == SimulatedKind.OWNER_CHECK) {
      clients.excuseDatabase(host, "its application ends");
    } else if (fault.isOutage() || fault.isolates() || fault.hidesTheHost()) {
      clients.excuse(host, "an outage of its host");
    }
    if (fault.endsTheSpeaker() && host != invariants.primary && host.isDampedUntilFit()) {
      invariants.release("a restart ends the damping");
    }
    if (worsens(fault) && host == invariants.primary) {
      invariants.release("a fault of the primary");
    }
  }

  void ends(MixedFault fault) {
    if (fault.kind == SimulatedKind.CLOSED_PORTS) {
      fileChanges();
    }
    MixedHost primary = invariants.primary;
    if (primary == null || !worsens(fault)) {
      return;
    }
    if (fault.host != primary && (settings.failsBack() || primary.sick)) {
      invariants.release("a better host is back");
    } else if (settings.promotes()
        && settings.failsBack()
        && !hosts.stream().allMatch(copies::isFit)) {
      invariants.release("a better host can catch up");
    } else if (fault.isolates() && hosts.size() == 2) {
      // When a partition of equal sides heals, either may keep the IPs.
      invariants.release("a partition");
    }
  }

  private boolean worsens(MixedFault fault) {
    return fault.isOutage() || fault.isolates() || fault.demotes(settings);
  }

  /** A rebalancing waits for files that agree. */
  void fileChanges() {
    if (settings.even() && settings.failsBack()) {
      invariants.release("a rebalancing");
    }
  }

  /** Checks one moment. */
  void check() {
    if (settings.promotes()) {
      copies.tick();
    }
    MixedMoves judged = moves;
    if (judged != null) {
      findings.check("needless move", () -> judged.check(invariants.serving()));
    }
    if (strict) {
      invariants.check();
    } else {
      invariants.checkExclusion();
    }
    invariants.checkRecovery();
    findings.check("outage", outages::check);
    findings.check("outage without a router", outages::checkWithoutRouter);
    hosts.forEach(this::excuseFencing);
    findings.check("broken connection", clients::check);
    if (strict && ++ticks % VERDICT_TICKS == 0) {
      invariants.checkVerdicts();
    }
  }

  private void excuseFencing(MixedHost host) {
    // The tick that ends a lapse counts too, because the peers may have reconnected within it.
    long millis = lapsedMillis.merge(host, MixedPlayer.TICK_MILLIS, Long::sum);
    if (!host.node().alive || (host.node().leaseHeld && host.isAwake())) {
      lapsedMillis.remove(host);
    }
    if (settings.promotes() && !strict && host.isAwake() && isOutnumbered(host)) {
      clients.excuseDatabase(host, "a primary without a quorum is demoted");
    }
    if (!host.node().alive || millis < FENCED_MILLIS) {
      return;
    }
    if (!host.node().leaseHeld
        && faults.any(it -> it.kind == SimulatedKind.SLOW && it.strikes(host))) {
      clients.excuseDatabase(host, "a slow owner is fenced");
    } else if (!strict && hosts.stream().anyMatch(other -> hasEvicted(other, host, millis))) {
      // It cannot rule out that a peer was the primary meanwhile.
      clients.excuseDatabase(host, "an evicted owner is fenced");
    }
  }

  private boolean isOutnumbered(MixedHost host) {
    var view = host.node().view;
    return view != null && 2 * view.members().size() < hosts.size();
  }

  private static boolean hasEvicted(MixedHost other, MixedHost host, long lapsedMillis) {
    var view = other.node().view;
    // After so long a lapse, the owner does not wait to learn whether that peer is cut off too.
    return other.isAwake()
        && (other.isConnected() || lapsedMillis * 1_000_000 > Delays.RECLAIM_NANOS)
        && view != null
        && !view.members().contains(host.node().id);
  }

  void beginRest() {
    strict = true;
    if (moves != null) {
      invariants.holdTo(moves.kept());
    }
  }

  void endRest() {
    checkState();
    findings.check("a false state", () -> hosts.forEach(MixedHost::checkReportedStates));
    if (!faults.any(MixedFault::isolates)) {
      findings.check("owners", invariants::checkSpreadOwners);
      findings.check("loads", invariants::checkLoads);
      findings.check("shares", clients::checkAtRest);
    }
    if (moves != null) {
      expectOverlaps();
    }
  }

  /** Throws if some clients of a cluster at rest are not served. */
  void checkService() {
    invariants.checkService();
    outages.check();
    if (!faults.any(MixedFault::isolates)) {
      invariants.checkSpreadOwners();
      clients.checkAtRest();
    }
  }

  void checkState() {
    invariants.checkAtRest();
    for (MixedHost host : hosts) {
      boolean unfit =
          host.crashed || faults.any(it -> it.strikes(host) && it.kind == SimulatedKind.ROUTE);
      if (unfit && hosts.stream().noneMatch(each -> each.sick || each.drained)) {
        findings.check(
            "the primary",
            () -> assertThat(invariants.primary).as("the primary").isNotNull().isNotEqualTo(host));
      }
    }
  }
}
