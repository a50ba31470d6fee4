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
 * @param peers all other hosts of the cluster
 * @param leased whether the members have heard this host within the timeout
 * @param outcome how the last command has ended; each end is given once
 */
public record Facts(
    Self self,
    Time time,
    List<KnownHost> peers,
    boolean leased,
    Network network,
    Election election,
    Application application,
    Outcome outcome,
    Disk disk) {
  /**
   * This host.
   *
   * @param candidate whether the settings let it be the primary; any other host only votes
   * @param fences whether it has a fence command
   * @param inherited whether its previous speaker is known to have served until its end
   * @param leaving whether its speaker is about to end
   * @param forced whether the operator wants it promoted, even if it lacks writes
   * @param nextToken a random number for the next bid
   */
  public record Self(
      String name,
      boolean candidate,
      boolean fences,
      boolean inherited,
      boolean leaving,
      boolean forced,
      long nextToken) {}

  /**
   * The passing of time.
   *
   * @param elapsedNanos since the last step
   * @param pausedNanos the part of that in which the speaker should have run, and did not
   * @param delayNanos the setting {@code takeoverDelay}
   */
  public record Time(long elapsedNanos, long pausedNanos, long delayNanos) {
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
   */
  public record Disk(Memory stored, boolean writing, boolean failing) {}
}
