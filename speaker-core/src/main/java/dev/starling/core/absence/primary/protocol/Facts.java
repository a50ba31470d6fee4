package dev.starling.core.absence.primary.protocol;

import java.util.List;

/**
 * All that a step of the {@link PrimaryMachine} depends on, when it decides whether to promote or
 * demote one service on this host.
 *
 * <p>The machine reads no clock, socket or file. {@code Primaries} fills this record from the
 * running speaker, and {@code PrimaryCheckerTest} from a model of the hosts. If the machine read
 * anything else, the checker could not run the real rules through every order of faults.
 *
 * @param peers all other hosts of the cluster: those in the settings, the members, and those that
 *     the last {@link Decision#retained} or the {@link Memory} names
 * @param leased whether the members have heard this host within the timeout
 * @param outcome how the last command has ended; each end is given once
 * @param standbyChange the same for the command of {@link Redundancy}
 */
public record Facts(
    Self self,
    Service service,
    Time time,
    List<KnownHost> peers,
    boolean leased,
    Network network,
    Election election,
    Application application,
    Outcome outcome,
    Redundancy.Outcome standbyChange,
    Disk disk) {
  /**
   * This host.
   *
   * @param configured whether its settings have the service; any other host only votes
   * @param candidate whether they also let it be the primary
   * @param inherited whether its previous speaker is known to have served until its end
   * @param restarted whether this speaker has followed the previous one in a planned restart
   * @param leaving whether its speaker is about to end
   * @param fenced whether a member declares that a fence or the operator has stopped its
   *     application
   * @param nextToken a random number for the next bid
   */
  public record Self(
      String name,
      boolean configured,
      boolean candidate,
      boolean inherited,
      boolean restarted,
      boolean leaving,
      boolean fenced,
      Word word,
      long nextToken) {}

  /** What the operator has said about this host's data. */
  public enum Word {
    NONE,
    /** Its application is a standby of the present primary, and has caught up. */
    REJOIN,
    /** It is to be promoted even if it lacks writes. */
    FORCE
  }

  /**
   * The settings of the service.
   *
   * @param replicated false if the hosts have no data of their own, as with a shared disk
   * @param preferred the first host of its own {@code prefer}, or empty
   * @param hasOnStandbyChange whether the primary tells its application when it is the only copy
   */
  public record Service(boolean replicated, String preferred, boolean hasOnStandbyChange) {}

  /**
   * The passing of time.
   *
   * @param elapsedNanos since the last step
   * @param pausedNanos the part of that in which the speaker should have run, and did not
   * @param delayNanos the setting {@code takeoverDelay}
   * @param fenceTimeoutNanos how long this host's fence command may run; 0 if it has none
   */
  public record Time(long elapsedNanos, long pausedNanos, long delayNanos, long fenceTimeoutNanos) {
    /** One late heartbeat must demote nothing, however short the delay is. */
    private static final long TOLERANCE_MIN_NANOS = 1_000_000_000L;

    /** How long a primary may lack backing. The rest of the delay is for its demotion. */
    public long toleranceNanos() {
      return Math.max(TOLERANCE_MIN_NANOS, fenceNanos());
    }

    /** How long a silent primary is spared the fence, so that a short outage costs nothing. */
    public long fenceNanos() {
      return delayNanos / 10 * 7;
    }
  }

  /**
   * What this host sees of the network while it has no quorum.
   *
   * @param reachesClients false if the service's link is down, or nothing answers on it
   */
  public record Network(Witness witness, boolean reachesClients) {}

  /** The state of the witness since the loss of the quorum. */
  public enum Witness {
    /** The host has none, and its link has a carrier. */
    NONE,
    ANSWERS,
    /** Its reply is due, and may yet come. */
    LATE,
    SILENT
  }

  /** What the election of the service's IPs asks of this host. */
  public enum Election {
    /** The speaker still settles, so its election is not final. */
    UNSETTLED,
    /** No host can serve at the moment. */
    OPEN,
    CHOSEN,
    /** The host should give the service up unless this passes, as when its link flaps. */
    YIELD_SOON,
    YIELD
  }

  /**
   * The checks of the service on this host.
   *
   * @param healthy false if a check of full weight fails
   * @param lagNanos how long the primary's checks may take to notice that it has died
   */
  public record Application(boolean healthy, StandbyCheck standbyCheck, long lagNanos) {}

  /** The result of the checks with {@code when: standby}. */
  public enum StandbyCheck {
    NONE,
    PASSING,
    FAILING
  }

  /** The end of a command. */
  public enum Outcome {
    NONE,
    PROMOTED,
    PROMOTION_FAILED,
    DEMOTED,
    DEMOTION_FAILED
  }

  /**
   * The term file.
   *
   * @param stored what a boot would read, unless a write is under way
   * @param writing whether the last change has yet to be confirmed
   * @param failing whether that has taken too long
   * @param durable false if a boot loses the file, because the speaker has no state folder
   */
  public record Disk(Memory stored, boolean writing, boolean failing, boolean durable) {}

  /** Whether this host has a fence command. */
  boolean fences() {
    return time.fenceTimeoutNanos() > 0;
  }

  /** Returns the last report of each member that has sent one. */
  List<ReplicaReport> members() {
    return peers.stream().filter(KnownHost::hasReported).map(KnownHost::lastReport).toList();
  }
}
