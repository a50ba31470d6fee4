package dev.starling.core.absence.primary.protocol;

/**
 * What a host tells the members about one service with a primary. The {@link PrimaryMachine} writes
 * it in each step, and reads those of the peers.
 *
 * <p>The protocol has no other message. n2 asks for votes by showing a {@code bid}, n3 votes by
 * showing a {@code vote}, and the old primary n1 confirms its demotion by showing the role of a
 * standby. Each report is the whole state, so a lost or repeated one does no harm. Without the
 * reports no host could know that the others have stopped, or whose data is the newest.
 *
 * @param candidate whether its own settings let it be the primary
 * @param chosen whether the election has chosen this host
 * @param bid the term for which it asks for votes, or {@link Term#NONE}
 * @param token the random number of its bid, and then of its promotion
 * @param vote its last vote
 * @param served the last term that it knows to have had a primary
 * @param copy see {@link Memory#copy}. A primary names its own term only once its application has
 *     passed the checks in it
 * @param sole whether it may promote itself without a vote, now or after a boot
 * @param healthy whether its application passes the checks
 * @param resumes whether it was the last primary and was interrupted, so that it goes first
 * @param leaving whether its speaker is about to end, and so never bids again
 * @param copies its part in the replication
 */
public record ReplicaReport(
    Role role,
    Fitness fitness,
    boolean candidate,
    boolean chosen,
    Term bid,
    long token,
    Vote vote,
    Term served,
    long copy,
    boolean sole,
    boolean healthy,
    boolean resumes,
    boolean leaving,
    Copies copies) {
  /** The report of a member that does not know the service. */
  public static final ReplicaReport NONE = of(Role.STANDBY, Term.NONE);

  /**
   * A host's part in the replication; see {@link Redundancy}.
   *
   * @param follows whether its application is healthy, and passes its standby check now. It is
   *     false where no decision needs it
   * @param alone whether it leads, and its application may confirm writes that no standby has
   * @param limitsFencing whether it gives up the fence of a primary that it has not heard for long
   */
  public record Copies(boolean follows, boolean alone, boolean limitsFencing) {
    public static final Copies NONE =
        new Copies(/* follows= */ false, /* alone= */ false, /* limitsFencing= */ false);
  }

  /**
   * A host's promise to a bidder.
   *
   * @param token that of the bid, so that an old vote does not count for a new bid of the same term
   * @param stored whether the term is on the voter's disk
   */
  public record Vote(Term term, long token, boolean stored) {
    public static final Vote NONE = new Vote(Term.NONE, /* token= */ 0, /* stored= */ false);
  }

  /** Returns the report of a healthy host that takes no part in the vote. */
  public static ReplicaReport of(Role role, Term served) {
    return new ReplicaReport(
        role,
        Fitness.FIT,
        /* candidate= */ false,
        /* chosen= */ false,
        Term.NONE,
        /* token= */ 0,
        Vote.NONE,
        served,
        /* copy= */ 0,
        /* sole= */ false,
        /* healthy= */ true,
        /* resumes= */ false,
        /* leaving= */ false,
        Copies.NONE);
  }

  /**
   * Returns what still holds of this report once its host has joined again. Suppose that n1 stops,
   * returns, hears n2, and is cut off before its own report arrives. n1 is then a rival again, so
   * n2 must not rely on the farewell of n1's previous speaker.
   */
  public ReplicaReport afterReturn() {
    return new ReplicaReport(
        role,
        fitness,
        candidate,
        chosen,
        bid,
        token,
        vote,
        served,
        copy,
        sole,
        healthy,
        resumes,
        /* leaving= */ false,
        copies);
  }

  /** See {@link Memory#isBlank}. */
  boolean isBlank() {
    return vote.term().number() == 0;
  }

  public boolean bids() {
    return !bid.equals(Term.NONE);
  }

  /** Whether the host is a primary, or may become one without a further word. */
  public boolean isActive() {
    return role.mayWrite() || bids();
  }
}
