package dev.starling.membership;

import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Puts a question to the other members, for facts that only they have. */
public interface PeerQueries {
  /** Answers the questions of one kind from now on; {@code answerer} must not block for long. */
  void register(String kind, UnaryOperator<String> answerer);

  /**
   * Returns the answers by node. A member that is too old, or does not answer in time, is missing.
   */
  default SortedMap<String, String> ask(String kind, String argument) {
    return ask(kind, argument, _ -> true);
  }

  /** Asks only the members on some nodes, and waits for no other. */
  SortedMap<String, String> ask(String kind, String argument, Predicate<String> nodes);
}
