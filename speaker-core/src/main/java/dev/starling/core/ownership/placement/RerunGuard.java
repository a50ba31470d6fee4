package dev.starling.core.ownership.placement;

import dev.starling.core.Effect;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Keeps an outage of this host's own network out of the health challenges.
 *
 * <p>Suppose that n2 repeats a check for n1's challenge, just while n2 reloads its firewall. The
 * run fails, but says nothing about the checked server. If it counted, the nodes would seem to
 * differ in health, and an IP could move for nothing. So a run that overlaps a time in which this
 * speaker hears no peer is repeated afterwards, at most three times. The deadline of the challenge
 * bounds the wait. RerunGuardTest and SharedCheckSimTest show this.
 */
final class RerunGuard {
  /** For this long after an outage, a failing verdict may still be its result. */
  static final long AFTERMATH_NANOS = 4_000_000_000L;

  private static final int OPEN_MAX = 256;
  private static final int REPEATS_MAX = 3;

  private static final class Rerun {
    final Effect.RunChecks request;
    boolean disturbed;
    boolean waiting;
    int repeats;

    Rerun(Effect.RunChecks request) {
      this.request = request;
    }
  }

  private final SequencedMap<Long, Rerun> open = new LinkedHashMap<>();
  private boolean deaf;
  private long aftermathEndNanos = Instants.NEVER;

  /** Sets whether this speaker hears none of its peers. */
  void follow(boolean isDeaf, long nowNanos) {
    if (isDeaf != deaf) {
      deaf = isDeaf;
      aftermathEndNanos = nowNanos + AFTERMATH_NANOS;
      open.values().forEach(rerun -> rerun.disturbed |= isDeaf);
    }
  }

  void send(Effect.RunChecks request, long nowNanos, StepEffects out) {
    if (open.size() == OPEN_MAX) {
      open.pollFirstEntry();
    }
    var rerun = new Rerun(request);
    rerun.disturbed = deaf;
    open.putLast(request.id(), rerun);
    boolean aftermath =
        aftermathEndNanos != Instants.NEVER && !Instants.hasCome(aftermathEndNanos, nowNanos);
    out.send(deaf || aftermath ? thorough(request) : request);
  }

  /** Takes the end of a rerun, and returns whether its result counts. */
  boolean finish(long id) {
    Rerun rerun = open.get(id);
    if (rerun == null || !rerun.disturbed || rerun.repeats == REPEATS_MAX) {
      open.remove(id);
      return true;
    }
    rerun.waiting = true;
    return false;
  }

  /** Repeats the reruns that an outage has disturbed, once it is over. */
  void repeatDue(StepEffects out) {
    if (!deaf && !open.isEmpty()) {
      open.values().stream().filter(rerun -> rerun.waiting).forEach(rerun -> repeat(rerun, out));
    }
  }

  private static void repeat(Rerun rerun, StepEffects out) {
    rerun.disturbed = false;
    rerun.waiting = false;
    rerun.repeats++;
    out.send(thorough(rerun.request));
  }

  private static Effect.RunChecks thorough(Effect.RunChecks of) {
    return new Effect.RunChecks(of.id(), of.service(), of.passing(), of.failing(), false);
  }
}
