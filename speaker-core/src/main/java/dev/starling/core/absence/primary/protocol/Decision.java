package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Commands.Command;
import java.util.List;

/**
 * The result of one step of the {@link PrimaryMachine}, for one service on one host.
 *
 * <p>The machine is a pure function, so that a checker can run it through every order of faults. It
 * therefore runs no command and sends nothing, and this record is all that it can do. {@code
 * Primaries} carries it out: it stores the state's memory, tells the peers, runs the command, and
 * probes or fences the named hosts.
 *
 * @param report what to tell the members
 * @param command what to run now, in place of any command that still runs
 * @param obstacle why a chosen host is not promoted yet
 * @param backed whether the host leads, and no rival can be promoted
 * @param suspects the missing hosts that may be the primary, whose silence matters
 * @param toFence the hosts whose fence would let the promotion go ahead
 * @param retained the hosts outside the settings that the next step must still be told of
 */
public record Decision(
    State state,
    ReplicaReport report,
    Command command,
    PromotionObstacle obstacle,
    boolean backed,
    List<String> suspects,
    List<String> toFence,
    List<String> retained) {
  /** Returns what holds for a new speaker until its first step. */
  public static Decision atStart(State state) {
    ReplicaReport report = ReplicaReport.of(state.role(), state.memory().served());
    return new Decision(
        state,
        report,
        Command.NONE,
        PromotionObstacle.NONE,
        /* backed= */ false,
        List.of(),
        List.of(),
        List.of());
  }

  /**
   * Returns the token by which this host may confirm its demotion to peers outside the view, or 0.
   * The notice also promises that this host is not promoted until it has met a quorum again.
   */
  public long notice() {
    boolean mayReturn = report.sole() || state.watch() != State.Watch.LOST;
    return report.isActive() || mayReturn ? 0 : report.token();
  }

  /** Whether a peer may take this host for the last primary, and so may want to fence it. */
  public boolean mayBeFenced(String host) {
    return report.isActive() || state.memory().names(host);
  }
}
