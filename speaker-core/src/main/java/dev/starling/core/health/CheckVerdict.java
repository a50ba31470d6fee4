package dev.starling.core.health;

/**
 * The state of a health check after its results so far.
 *
 * @param streak the consecutive results that contradict {@code state}
 */
public record CheckVerdict(State state, int streak) {
  /** The verdict before the first result. */
  public static final CheckVerdict UNTESTED = new CheckVerdict(State.UNTESTED, 0);

  /** The verdict of a check that waits for its node to become the owner. */
  public static final CheckVerdict STANDBY = new CheckVerdict(State.STANDBY, 0);

  /** Whether a check counts as passing. */
  public enum State {
    UNTESTED("untested"),
    PASSING("passing"),
    FAILING("failing"),
    /** A role check finds a replica. The node must not own the IPs, but has no fault. */
    REPLICA("replica"),
    /** The check runs only on the owner, which this node is not. */
    STANDBY("standby"),
    /** The node has claimed, and its application still has time to start. */
    STARTING("starting");

    private final String word;

    State(String word) {
      this.word = word;
    }

    /** Whether the check leaves its node healthy. */
    public boolean isGood() {
      return this != UNTESTED && !isPenalized();
    }

    /** Whether the check costs its node the penalty. */
    public boolean isPenalized() {
      return this == FAILING || this == REPLICA;
    }

    /** Returns the word in the status and the log. */
    public String word() {
      return word;
    }
  }

  /** Returns the verdict after one more result. The first result counts at once. */
  public CheckVerdict after(CheckResult result, Thresholds thresholds) {
    State suggested =
        switch (result.kind()) {
          case PASSED -> State.PASSING;
          case FAILED, DOWN -> State.FAILING;
          case REPLICA -> State.REPLICA;
        };
    int needed =
        switch (result.kind()) {
          case PASSED -> thresholds.rise();
          case FAILED -> thresholds.fall();
          case DOWN, REPLICA -> thresholds.fallWhenDown();
        };
    boolean settles = state == State.UNTESTED || state == suggested || streak + 1 >= needed;
    return settles ? new CheckVerdict(suggested, 0) : new CheckVerdict(state, streak + 1);
  }
}
