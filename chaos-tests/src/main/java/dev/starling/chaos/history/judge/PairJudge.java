package dev.starling.chaos.history.judge;

import dev.starling.chaos.history.judge.Loss.Harm;
import dev.starling.histories.script.PairStep;
import dev.starling.histories.script.PairStep.Verb;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Whatever a client keeps with the options off, it must keep with them on.
 *
 * @param off the losses without the options
 * @param on the losses with them
 */
public record PairJudge(List<Played> played, List<Loss> off, List<Loss> on, Lateness lateness) {
  /** By how much the two runs may differ in the time of the same loss. */
  private static final double SKEW_SECONDS = 1.5;

  /** How long a client or a starved speaker may take to notice a change. */
  private static final double NOTICE_SECONDS = 3;

  /** How long a speaker on busy cores may take to restore its tables. */
  private static final double RESTORE_SECONDS = 0.5;

  /** An operation, and when it ran. */
  public record Played(PairStep step, double from, double to) {}

  /** What a loss with the options on counts as. Only the first fails a pair. */
  public enum Ruling {
    FINDING,
    /** A flow or a client briefly reached a host whose rules were flushed, and returned. */
    FLUSH_DETOUR,
    /** It belongs to the share of a host that has failed. */
    OWN_SHARE,
    /** A flow or a client left a host that takes no flows any more. */
    HOST_WITHDRAWN,
    /** Such a client had the same harm with the options off, for as long. */
    ALSO_OFF
  }

  /** Copies the lists. */
  public PairJudge {
    played = List.copyOf(played);
    off = List.copyOf(off);
    on = List.copyOf(on);
  }

  /** Judges one of the losses with the options on. */
  public Ruling rule(Loss loss) {
    Ruling ruling = byOperation(loss);
    return ruling == Ruling.FINDING && isAlsoOff(loss) ? Ruling.ALSO_OFF : ruling;
  }

  /** Each loss with the options off excuses one with them on: the first that is no worse. */
  private boolean isAlsoOff(Loss loss) {
    List<Loss> unused = new ArrayList<>(off);
    unused.sort(Comparator.comparingDouble(Loss::seconds));
    for (Loss each : on) {
      var match = unused.stream().filter(other -> isNoWorse(each, other)).findFirst();
      if (each.equals(loss)) {
        return match.isPresent();
      }
      match.filter(_ -> byOperation(each) == Ruling.FINDING).ifPresent(unused::remove);
    }
    return false;
  }

  private boolean isNoWorse(Loss loss, Loss other) {
    return other.client() == loss.client()
        && other.harm() == loss.harm()
        && Math.abs(other.from() - loss.from()) <= SKEW_SECONDS
        && loss.to() <= lateness.deadline(loss.from(), other.seconds() + Timers.TIMEOUT);
  }

  private Ruling byOperation(Loss loss) {
    if (played.stream().anyMatch(each -> isOwnShare(loss, each))) {
      return Ruling.OWN_SHARE;
    }
    if (loss.harm() == Harm.MOVED) {
      if (isInDetour(loss)) {
        return Ruling.FLUSH_DETOUR;
      }
      if (played.stream().anyMatch(each -> isWithdrawn(loss, each))) {
        return Ruling.HOST_WITHDRAWN;
      }
    }
    return Ruling.FINDING;
  }

  private boolean isOwnShare(Loss loss, Played cause) {
    Verb verb = cause.step().verb();
    if (loss.host().isEmpty()) {
      // A client cannot tell which host has failed to accept its connection.
      return (verb == Verb.POWER || verb == Verb.GRACEFUL_STOP)
          && overlaps(loss, cause.from(), noticed(cause));
    }
    return verb == Verb.POWER
        && cause.step().strikes(loss.host())
        && overlaps(loss, cause.from(), cause.from() + NOTICE_SECONDS);
  }

  /** When no new connection may go to the failed host any more. A starved speaker reacts late. */
  private double noticed(Played cause) {
    double seconds =
        cause.step().verb() == Verb.POWER ? Timers.FAILOVER : Timers.CHECK_INTERVAL + Timers.KERNEL;
    double due = lateness.deadline(cause.from(), seconds);
    boolean starved =
        played.stream()
            .anyMatch(
                it ->
                    it.step().verb() == Verb.STARVE && it.from() <= due && it.to() >= cause.from());
    return starved ? Math.max(due, cause.from() + NOTICE_SECONDS) : due;
  }

  private static boolean isWithdrawn(Loss loss, Played cause) {
    Verb verb = cause.step().verb();
    double end =
        verb == Verb.BALANCE_OFF
            ? Double.POSITIVE_INFINITY
            : Math.max(cause.to(), cause.from() + NOTICE_SECONDS);
    return (verb.withdraws() || verb == Verb.BALANCE_OFF)
        && cause.step().strikes(loss.host())
        && overlaps(loss, cause.from(), end);
  }

  private boolean isInDetour(Loss loss) {
    List<Loss> moves =
        on.stream()
            .filter(
                it ->
                    it.harm() == Harm.MOVED
                        && it.client() == loss.client()
                        && it.number() == loss.number())
            .toList();
    return moves.stream()
        .filter(away -> away.to() <= loss.to())
        .anyMatch(
            away ->
                moves.stream().anyMatch(back -> back.to() >= loss.to() && isDetour(away, back)));
  }

  private boolean isDetour(Loss away, Loss back) {
    // A sticky client notices its return only with its next connection.
    double limit = (away.client() == Loss.Client.UDP_FLOW ? 1 : 2) * RESTORE_SECONDS;
    return back.detail().equals(away.host())
        && back.to() - away.to() <= limit
        && played.stream()
            .anyMatch(
                each ->
                    each.step().verb() == Verb.FLUSH
                        && each.step().strikes(away.detail())
                        && overlaps(away, each.from(), each.to() + RESTORE_SECONDS));
  }

  private static boolean overlaps(Loss loss, double from, double to) {
    return loss.to() >= from && loss.from() <= to;
  }
}
