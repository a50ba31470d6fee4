package dev.starling.chaos;

import dev.starling.chaos.measure.Failover;
import dev.starling.chaos.measure.Family;
import dev.starling.chaos.measure.Fault;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.measure.Observed;
import dev.starling.chaos.netns.Patience;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** One fault into the owner of a steady lab, measured, mended, and measured again. */
public final class Experiment {
  private static final Duration TAKEOVER_LIMIT = Duration.ofSeconds(10);
  private static final long AFTERMATH_MILLIS = 300;
  private static final long HEARTBEAT_MILLIS = 50;
  private static final long CONTROL_MILLIS = 1_500;
  private static final long STALL_MILLIS = 1_000;
  private static final long LATE_REPLY_MILLIS = 100;

  /** A host spends its budget of ICMP errors while its speaker is down; the crash hint needs it. */
  private static final long ICMP_RECOVERY_MILLIS = 5_000;

  /** The moments that divide one experiment. */
  private record Moments(long fault, long mended, long steady) {}

  private final Lab lab;
  private final Fault fault;
  private final String victim;

  /** Prepares {@code fault} for the node that owns both service IPs while all is well. */
  public Experiment(Lab lab, Fault fault) {
    this.lab = lab;
    this.fault = fault;
    this.victim = lab.plan().firstOwner();
  }

  /** Runs it and returns one result for each family; the lab is steady before and after. */
  public List<Failover> run() {
    Steadiness.await(lab);
    if (fault == Fault.KILL) {
      long upMillis = (System.nanoTime() - lab.speaker(victim).startedNanos()) / 1_000_000;
      Patience.pause(Math.max(0, ICMP_RECOVERY_MILLIS - upMillis));
    }
    Moments moments;
    try (Injector injector = new Injector(lab, fault, victim)) {
      // The armed command has started by then, and the last experiment's repeats are over.
      // The random part lets the fault fall anywhere between two heartbeats.
      Patience.pause(AFTERMATH_MILLIS + ThreadLocalRandom.current().nextLong(HEARTBEAT_MILLIS));
      long struck = injector.strike();
      awaitTakeover(struck);
      long mended = injector.mend();
      Steadiness.await(lab);
      moments = new Moments(struck, mended, System.nanoTime());
    }
    Patience.pause(LATE_REPLY_MILLIS);
    return List.of(
        result(Family.IPV4, lab.plan().ipv4(), moments),
        result(Family.IPV6, lab.plan().ipv6(), moments));
  }

  private void awaitTakeover(long struck) {
    if (fault == Fault.NONE || fault.isBrief()) {
      Patience.pause(fault == Fault.STALL ? STALL_MILLIS : CONTROL_MILLIS);
      return;
    }
    // Not reached: then there is no new owner, and the result says so.
    boolean reached =
        Patience.within(
            TAKEOVER_LIMIT,
            () -> lab.plan().serviceIps().stream().allMatch(ip -> hasMoved(ip, struck)));
    Patience.pause(reached ? AFTERMATH_MILLIS : 0);
  }

  private boolean hasMoved(String ip, long struck) {
    return lab.prober().log(ip).since(struck).stream()
        .flatMap(probe -> probe.answer().stream())
        .anyMatch(answer -> !answer.node().equals(victim));
  }

  private Failover result(Family family, String ip, Moments moments) {
    Observed observed = lab.observed(victim, ip, moments.fault());
    String newOwner = observed.newOwner(moments.fault());
    // A restart or a brief fault is one act: what is lost while the speaker returns is lost by it.
    long end = fault == Fault.RESTART || fault.isBrief() ? moments.steady() : moments.mended();
    boolean stayed = fault == Fault.NONE || (fault.isBrief() && newOwner == null);
    Double home = stayed ? null : observed.home(moments.mended());
    return new Failover(
        fault,
        family,
        fault == Fault.NONE ? null : victim,
        newOwner,
        observed.sent(moments.fault(), end),
        observed.lost(moments.fault(), end),
        newOwner == null ? Millis.NONE : observed.phases(moments.fault(), newOwner),
        new Failover.Home(joinedMillis(), home, observed.lost(end, moments.steady())));
  }

  private @Nullable Double joinedMillis() {
    boolean startedAnew = fault == Fault.KILL || fault == Fault.GRACE || fault == Fault.RESTART;
    return startedAnew ? lab.joinedMillis(victim) : null;
  }
}
