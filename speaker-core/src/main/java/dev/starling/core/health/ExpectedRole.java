package dev.starling.core.health;

/**
 * Whether the application of a service should be running on this node.
 *
 * @param term changes with each claim and release, whose command may restart the application
 */
public record ExpectedRole(Phase phase, long term) {
  public static final ExpectedRole NONE = new ExpectedRole(Phase.STANDBY, 0);

  /** The node's role for the service. */
  public enum Phase {
    STANDBY,
    /** The owner, but a command has yet to end, or the lease or the election is in doubt. */
    CHANGING,
    SERVING
  }
}
