package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.KnownHost.Contact;

/**
 * Decides when a primary runs {@code onStandbyChange}, which tells its application whether it is
 * the only copy. It is a part of the {@link State}.
 *
 * <p>Suppose that each commit on n1 waits for the standby n2, and n2 dies. No commit returns until
 * n1 stops waiting. But n2 then misses confirmed writes, and must not be promoted if it returns
 * after n1's death. So the order is:
 *
 * <ol>
 *   <li>n1 begins a new term, which makes every standby outdated, and has a quorum store it. Only
 *       then does it tell its application that it is the only copy.
 *   <li>When n2's standby check passes again, n1 tells its application that a standby is ready.
 *       Only after that command has succeeded does n2 become fit in the new term.
 * </ol>
 *
 * @param told what the application is known to do. A command that runs or has failed leaves it open
 * @param running what the running command tells, or {@code UNKNOWN} if none runs
 * @param waitNanos the time until a failed command is repeated
 * @param aloneNanos how long the primary has had no standby that may be promoted
 * @param exclusive whether no standby can have become fit in the present term
 * @param unheardNanos how long a standby with a fence has had no reply from its only peer
 */
public record Redundancy(
    Mode told,
    Mode running,
    long waitNanos,
    long aloneNanos,
    boolean exclusive,
    long unheardNanos) {
  static final Redundancy NONE =
      new Redundancy(
          Mode.UNKNOWN,
          Mode.UNKNOWN,
          /* waitNanos= */ 0,
          /* aloneNanos= */ 0,
          /* exclusive= */ false,
          /* unheardNanos= */ 0);

  private static final long RETRY_NANOS = 2_000_000_000L;

  /** After {@code takeoverDelay}, a standby starts fence commands for this long. */
  private static final long FENCING_NANOS = 10_000_000_000L;

  /** How the application confirms a write. */
  public enum Mode {
    UNKNOWN,
    ONLY_COPY,
    REPLICATED
  }

  /** The end of the command. */
  public enum Outcome {
    NONE,
    SUCCEEDED,
    FAILED
  }

  /** Returns the state of a host that has just been promoted in a new term. */
  static Redundancy inNewTerm() {
    return NONE.withdrawn();
  }

  /** Returns the state after the primary has begun a term of its own. */
  Redundancy withdrawn() {
    return new Redundancy(Mode.UNKNOWN, running, waitNanos, aloneNanos, true, unheardNanos);
  }

  /** Returns the state of a primary after the time and the outcome of one step. */
  Redundancy ofPrimary(Facts facts) {
    Outcome outcome = running == Mode.UNKNOWN ? Outcome.NONE : facts.standbyChange();
    Mode known = outcome == Outcome.SUCCEEDED ? running : told;
    long elapsedNanos = facts.time().elapsedNanos();
    boolean alone =
        facts.application().healthy()
            && facts.peers().stream().noneMatch(peer -> mayBeStandby(peer, facts));
    return new Redundancy(
        known,
        outcome == Outcome.NONE ? running : Mode.UNKNOWN,
        outcome == Outcome.FAILED ? RETRY_NANOS : Math.max(0, waitNanos - elapsedNanos),
        // The count begins at 1 ns, since 0 means that there is a standby.
        alone ? Math.clamp(aloneNanos + (aloneNanos == 0 ? 1 : elapsedNanos), 1, limit(facts)) : 0,
        exclusive && known != Mode.REPLICATED,
        /* unheardNanos= */ 0);
  }

  private static long limit(Facts facts) {
    return facts.time().toleranceNanos();
  }

  /** A standby whose check fails stays fit until the primary's own health is beyond doubt. */
  private static boolean mayBeStandby(KnownHost peer, Facts facts) {
    ReplicaReport report = peer.lastReport();
    boolean fit = report.candidate() && !report.leaving() && report.fitness().allowsPromotion();
    return peer.contact() == Contact.JOINING || (peer.hasReported() && fit) || follows(peer, facts);
  }

  private static boolean follows(KnownHost peer, Facts facts) {
    ReplicaReport report = peer.lastReport();
    return facts.leased() && peer.hasReported() && report.copies().follows() && !report.leaving();
  }

  /** Returns what the application should be told now, or {@code UNKNOWN} for nothing. */
  Mode due(Facts facts, Memory memory) {
    Mode wanted = Mode.UNKNOWN;
    if (facts.peers().stream().anyMatch(peer -> follows(peer, facts))) {
      wanted = Mode.REPLICATED;
    } else if (aloneNanos == limit(facts) || (aloneNanos > 0 && memory.sole())) {
      wanted = Mode.ONLY_COPY;
    }
    return running == Mode.UNKNOWN && waitNanos == 0 && wanted != told ? wanted : Mode.UNKNOWN;
  }

  Redundancy telling(Mode mode) {
    return new Redundancy(Mode.UNKNOWN, mode, 0, aloneNanos, exclusive, unheardNanos);
  }

  /**
   * Returns the state of a standby after a step.
   *
   * <p>A standby with a fence needs no witness, so its silence does not show the primary of a pair
   * that it is dead: it may be cut off, and fence the primary later. It therefore fences only for a
   * limited time after the last reply, and the primary goes on alone only after that time.
   */
  Redundancy ofStandby(Facts facts) {
    boolean unheard =
        limitsFencing(facts)
            && facts.peers().size() == 1
            && !facts.peers().getFirst().isOut()
            && !(facts.leased() && facts.peers().getFirst().isMember())
            && !facts.peers().getFirst().silence().hearsUs();
    long nanos = Math.min(unheardNanos + facts.time().elapsedNanos(), fenceEndNanos(facts.time()));
    return new Redundancy(Mode.UNKNOWN, Mode.UNKNOWN, 0, 0, false, unheard ? nanos : 0);
  }

  static boolean limitsFencing(Facts facts) {
    return facts.service().hasOnStandbyChange() && facts.fences();
  }

  boolean mayStartFence(Facts facts) {
    return unheardNanos < facts.time().delayNanos() + FENCING_NANOS;
  }

  /** Whether the primary may have gone on alone by now. */
  boolean hasLapsed(Facts facts) {
    return unheardNanos >= fenceEndNanos(facts.time());
  }

  /** Returns when the last fence command of a standby has ended, after the last reply. */
  static long fenceEndNanos(Facts.Time time) {
    return time.delayNanos() + FENCING_NANOS + time.fenceTimeoutNanos();
  }
}
