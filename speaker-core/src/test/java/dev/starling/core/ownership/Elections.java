package dev.starling.core.ownership;

import dev.starling.core.cluster.QuorumStatus;
import dev.starling.election.NodeFacts;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Elects by the quorum and the descriptions alone. */
final class Elections {
  private Elections() {}

  /** {@code waiting} is this node if it waits for descriptions, and otherwise null. */
  static Ballot elect(
      OwnerTable table,
      SortedMap<String, NodeFacts> facts,
      QuorumStatus status,
      @Nullable String waiting,
      long nowNanos) {
    var quorum = ClaimRules.Quorum.of(status, false, Set.of());
    Ballot ballot =
        Ballot.propose(
            Objects.requireNonNullElse(waiting, "a"),
            facts,
            table,
            ClaimRule.NONE,
            (_, _, _) -> false);
    ballot.decide(List.of(new ClaimRules.Descriptions(waiting == null, quorum), quorum));
    table.apply(ballot, nowNanos);
    return ballot;
  }
}
