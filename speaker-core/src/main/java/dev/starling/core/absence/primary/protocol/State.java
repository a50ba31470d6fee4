package dev.starling.core.absence.primary.protocol;

import org.jspecify.annotations.Nullable;

/**
 * The state of one host for one service with a primary: all that the {@link PrimaryMachine} carries
 * from one step to the next. Only {@code memory} outlasts the speaker.
 *
 * <p>It has durations and no instants, so that equal situations are equal states. Otherwise {@code
 * PrimaryCheckerTest} could not recognise a state that it has explored, and would never end.
 *
 * <p>{@link #atStart} decides what a new speaker assumes. If its predecessor in this boot left a
 * primary, it inherits that role, so a restart of the speaker demotes no database.
 *
 * @param memory what belongs on the disk
 * @param soleOnDisk whether the disk may still say {@link Memory#sole}
 * @param unbackedNanos how long a primary has been unable to rule a rival out
 * @param resumes whether the host goes first in the next election
 */
public record State(
    Role role,
    Memory memory,
    boolean soleOnDisk,
    Candidacy candidacy,
    Watch watch,
    long unbackedNanos,
    Resumption resumes,
    Lag lag,
    Commands commands,
    Redundancy redundancy) {
  /** A new speaker gets this long to be chosen before it runs its first demotion. */
  private static final long START_NANOS = 4_000_000_000L;

  /** What the host can have missed since it last had a quorum. */
  public enum Watch {
    /** Nothing. */
    KEPT,
    /** Nothing, but it is a primary whose witness has had a break, so it cannot win a tie. */
    BROKEN,
    /** A promotion, because it has booted, paused, lost its witness or given the service up. */
    LOST
  }

  /** The precedence of a last primary that did not give the service up by choice. */
  public enum Resumption {
    NO,
    /** It has booted, or its speaker has restarted. */
    IF_HEALTHY,
    /** It has stopped a healthy application itself, so failing checks say nothing against it. */
    ALWAYS
  }

  /**
   * The host's part in a vote.
   *
   * @param bid the term that it asks for, or {@link Term#NONE}
   * @param token of its last bid
   * @param votedToken of the last bid that it has voted for
   * @param unproven its memory from before its term, until a client may have reached it in that
   *     term
   * @param workedCopy its {@link Memory#copy} when its application last passed the checks
   */
  public record Candidacy(
      Term bid, long token, long votedToken, @Nullable Memory unproven, long workedCopy) {}

  /**
   * Returns the state of a speaker that starts.
   *
   * @param stored its term file; the token is 0 after a boot
   * @param watching true if the host has never seen a primary, or its previous speaker has served
   *     until a planned restart
   */
  public static State atStart(String host, Memory stored, boolean watching) {
    boolean inherits = stored.token() != 0;
    return new State(
        inherits ? Role.INHERITED : Role.STARTING,
        stored,
        stored.sole(),
        new Candidacy(Term.NONE, stored.token(), 0, null, stored.copy()),
        watching ? Watch.KEPT : Watch.LOST,
        inherits ? 1 : 0,
        stored.served().isHeldBy(host) ? Resumption.IF_HEALTHY : Resumption.NO,
        Lag.AT_START,
        Commands.IDLE.waiting(inherits ? 0 : START_NANOS),
        Redundancy.NONE);
  }

  /**
   * Whether clients may reach the application at the service's IPs. That begins when {@code
   * onClaim} has succeeded, so one that fails has confirmed no client's write, whatever it has
   * done.
   */
  public boolean serves() {
    return role.leads() && memory.serving();
  }
}
