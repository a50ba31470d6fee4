package dev.starling.status.cluster;

import dev.starling.core.ProblemCatalog;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.problems.ProblemKind.Blame;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the nodes at fault for the problems that nodes report about one another. */
final class Disputes {

  /** A problem whose peer is another node. */
  record Complaint(String reporter, Problem problem) {
    /** A blocked datagram is most likely dropped by its receiver's firewall. */
    String suspect() {
      return problem.is(ProblemCode.UDP_BLOCKED_INBOUND) ? reporter : problem.peer();
    }

    /** Returns the nodes that can be at fault. */
    List<String> parties() {
      return ProblemCatalog.kindOf(problem).blame() == Blame.PEER
          ? List.of(problem.peer())
          : List.of(reporter, problem.peer());
    }
  }

  /**
   * One fault.
   *
   * @param nodes the node at fault, or two that blame each other
   * @param complaints all that it explains, in their original order
   */
  record Fault(List<String> nodes, List<Complaint> complaints) {}

  /** How many nodes a node is at odds with, and how many complaints point to it. */
  private static final class Score {
    final Set<String> opponents = new LinkedHashSet<>();
    int suspicions;
  }

  private static final Comparator<Score> WORSE =
      Comparator.comparingInt((Score it) -> it.opponents.size())
          .thenComparingInt(it -> it.suspicions);

  private Disputes() {}

  /** Explains the complaints by few nodes: the one that is at odds with most others comes first. */
  static List<Fault> settle(List<Complaint> complaints) {
    Map<String, List<Complaint>> byCause = new LinkedHashMap<>();
    for (Complaint each : complaints) {
      boolean outbound = each.problem().is(ProblemCode.UDP_BLOCKED_OUTBOUND);
      String cause = outbound ? ProblemCode.UDP_BLOCKED_INBOUND.word() : each.problem().cause();
      byCause.computeIfAbsent(cause, _ -> new ArrayList<>()).add(each);
    }
    List<Fault> faults = new ArrayList<>();
    for (List<Complaint> open : byCause.values()) {
      while (!open.isEmpty()) {
        List<String> nodes = worst(open);
        String node = nodes.getFirst();
        faults.add(
            new Fault(nodes, open.stream().filter(it -> it.parties().contains(node)).toList()));
        open.removeIf(it -> it.parties().contains(node));
      }
    }
    return faults;
  }

  private static List<String> worst(List<Complaint> open) {
    Map<String, Score> scores = new LinkedHashMap<>();
    for (Complaint each : open) {
      for (String node : each.parties()) {
        Score score = scores.computeIfAbsent(node, _ -> new Score());
        score.opponents.add(node.equals(each.reporter()) ? each.problem().peer() : each.reporter());
        score.suspicions += node.equals(each.suspect()) ? 1 : 0;
      }
    }
    var worst = scores.entrySet().stream().max(Map.Entry.comparingByValue(WORSE)).orElseThrow();
    String node = worst.getKey();
    String other = worst.getValue().opponents.iterator().next();
    Score rival = scores.get(other);
    boolean tie =
        worst.getValue().opponents.size() == 1
            && ProblemCatalog.kindOf(open.getFirst().problem()).blame() != Blame.PEER
            && rival != null
            && WORSE.compare(rival, worst.getValue()) == 0;
    return tie ? List.of(node, other) : List.of(node);
  }
}
