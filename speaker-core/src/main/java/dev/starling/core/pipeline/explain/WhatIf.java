package dev.starling.core.pipeline.explain;

import dev.starling.core.Silence;
import dev.starling.core.absence.restart.Grace;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.ownership.IpRanking;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs the election of a snapshot again, as if some nodes had died or were drained.
 *
 * <p>It tells an operator where the IPs would go before a node is switched off. It uses the real
 * rankings, the quorum rule and the restart graces. It ignores the short waits of a failover, so it
 * predicts the owner and not the time. {@code WhatIfSimTest} compares the predictions with
 * simulated failures and drains.
 */
public final class WhatIf {
  private final SortedMap<String, NodeFacts> facts;
  private final QuorumStatus quorum;
  private final List<Grace> graces;
  private final Map<ServiceIp, Set<String>> unfit;

  /**
   * Takes {@code nodes} out. A node that is left alone is assumed to reach its witness.
   *
   * @param drained whether they stay members, and so count for the quorum
   */
  public WhatIf(ElectionSnapshot snapshot, Set<String> nodes, boolean drained) {
    facts = new TreeMap<>(snapshot.facts());
    for (String node : nodes) {
      facts.computeIfPresent(node, (_, now) -> drained ? draining(now) : null);
    }
    graces = snapshot.graces().stream().filter(grace -> !nodes.contains(grace.node())).toList();
    unfit = snapshot.unfit();
    int members = facts.size();
    quorum =
        new QuorumStatus(
            members,
            members,
            snapshot.expected().size(),
            /* witnessed= */ true,
            /* largerHeard= */ false,
            /* young= */ false,
            /* fresh= */ false,
            /* ackOverdue= */ false);
  }

  private static NodeFacts draining(NodeFacts now) {
    return new NodeFacts(
        now.node(),
        /* member= */ true,
        now.settled(),
        /* draining= */ true,
        now.usableLinks(),
        now.lastResortFor());
  }

  /** Returns the quorum of the remaining members. */
  public QuorumStatus quorum() {
    return quorum;
  }

  /** Returns the node that would own the IP, or null. */
  public @Nullable String owner(IpRanking ip) {
    if (quorum.silence(ip.service().unique()) != null
        || (unfit.containsKey(ip.ip()) && quorum.missingNodesAreQuorum())) {
      return null;
    }
    for (Grace grace : graces) {
      // Any remaining member can answer in the name of a restarting node.
      if (grace.proxies().containsKey(ip.ip()) && !facts.isEmpty()) {
        return grace.node();
      }
    }
    return fitWinner(ip);
  }

  private @Nullable String fitWinner(IpRanking ip) {
    Set<String> skipped = unfit.getOrDefault(ip.ip(), Set.of());
    return skipped.isEmpty() ? ip.winner(facts) : ip.winner(facts, node -> !skipped.contains(node));
  }

  /** Returns why an IP would have no owner. */
  public Silence silence(IpRanking ip) {
    if (ip.winner(facts) == null) {
      return Silence.NO_CANDIDATE;
    }
    return fitWinner(ip) == null ? Silence.NO_FIT_STANDBY : Silence.NO_MAJORITY;
  }
}
