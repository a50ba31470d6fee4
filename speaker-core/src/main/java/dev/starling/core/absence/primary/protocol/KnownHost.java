package dev.starling.core.absence.primary.protocol;

import org.jspecify.annotations.Nullable;

/**
 * What a host knows of another one, as an input of the {@link PrimaryMachine}.
 *
 * <p>Before n2 is promoted, it must rule out that n1 is still the primary. The view cannot tell it
 * that, because n1 may be cut off and serve on. So the machine gets one of these for every host of
 * the cluster, also for the absent ones: what it said last, whether it has confirmed its demotion,
 * and how long its host has been silent. {@link Rivals} judges them.
 *
 * @param report its last report, also from before it left; null if this speaker never had one
 * @param candidate whether the settings let it be the primary
 * @param setup how it decides on a promotion
 * @param silence all zero for a member
 */
public record KnownHost(
    String name,
    Contact contact,
    @Nullable ReplicaReport report,
    boolean candidate,
    Setup setup,
    Silence silence) {
  /** Where the peer is. */
  public enum Contact {
    MEMBER,
    /** It is a member whose report has yet to arrive. */
    JOINING,
    /** It is no member, and may be cut off and act on its own. */
    MISSING,
    /** It is no member, but has confirmed its demotion by a notice, or a fence has succeeded. */
    STOPPED,
    /** The operator vouches that it serves nothing, so it counts for no quorum either. */
    DISMISSED
  }

  /**
   * What the settings say about a peer.
   *
   * @param listed whether this host's own settings name it. An edit is no proof that a host has
   *     stopped, so one that they do not name may count all the same
   * @param observable whether this host's probes reach it wherever it has a witness, so that its
   *     silence there means that it has lost the witness too
   * @param fences whether it is promoted after silence only once its fence command has succeeded
   */
  public record Setup(boolean listed, boolean observable, boolean fences) {}

  /**
   * How long a peer has been silent while this host was in a position to hear it.
   *
   * @param hostNanos since its kernel or its speaker was last heard on any path
   * @param speakerNanos since its speaker was
   * @param hearsUs whether its host answers our probes now, so that its speaker hears them too
   */
  public record Silence(long hostNanos, long speakerNanos, boolean hearsUs) {
    public static final Silence NONE =
        new Silence(/* hostNanos= */ 0, /* speakerNanos= */ 0, /* hearsUs= */ false);
  }

  public boolean isMember() {
    return contact == Contact.MEMBER || contact == Contact.JOINING;
  }

  boolean hasReported() {
    return contact == Contact.MEMBER;
  }

  ReplicaReport lastReport() {
    return report == null ? ReplicaReport.NONE : report;
  }

  /** Whether it is away, and cannot be promoted or vote in a tie until it has met a quorum. */
  public boolean isOut() {
    return contact == Contact.STOPPED
        || contact == Contact.DISMISSED
        || (contact == Contact.MISSING && report != null && report.leaving() && !report.isActive());
  }
}
