package dev.starling.speaker.serve.control;

import dev.starling.membership.PeerQueries;
import dev.starling.status.control.ControlRequest;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Tells the members whether a {@code starling drain} on this host wants its turn, and asks them the
 * same. A host raises its own flag before it asks, so of two drains at least one sees the other.
 */
public final class DrainTurns {
  private static final String KIND = "drain-turn";
  private static final String FREE = "free";

  /** Stands for the members while this speaker cannot name them. */
  public static final List<String> UNKNOWN_MEMBERS = List.of("this speaker's group");

  private volatile long wantedUntilNanos = System.nanoTime();
  private volatile Supplier<List<String>> rivals = () -> UNKNOWN_MEMBERS;

  /** {@code members} returns the other members whose release answers the question. */
  public void connect(PeerQueries peers, Supplier<List<String>> members) {
    peers.register(KIND, _ -> wantedUntilNanos - System.nanoTime() > 0 ? "wanted" : FREE);
    rivals =
        () -> {
          List<String> asked = members.get();
          Map<String, String> answers = peers.ask(KIND, "", asked::contains);
          return asked.stream().filter(node -> !FREE.equals(answers.get(node))).toList();
        };
  }

  /** Raises the flag, and returns the members that have raised theirs or do not answer. */
  List<String> want() {
    wantedUntilNanos = System.nanoTime() + ControlRequest.TURN_LEASE.toNanos();
    return rivals.get();
  }

  void end() {
    wantedUntilNanos = System.nanoTime();
  }
}
