package dev.starling.cli.drain;

import dev.starling.core.ProblemCatalog;
import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.connections.ring.ConnectionStatus.Coverage;
import dev.starling.core.step.problems.ConnectionProblem;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemKind;
import dev.starling.election.Plural;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.DrainCheck;
import dev.starling.status.cluster.Forecast;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds why a move from a node may break connections. Each risk is a sentence. */
final class MoveRisks {
  /** These concern {@code reset}, connections that are not open yet, or only a default. */
  private static final Set<ConnectionProblem> HARMLESS =
      Set.of(
          ConnectionProblem.CONNECTIONS_LIST_FULL,
          ConnectionProblem.CONNECTIONS_TABLE_FULL,
          ConnectionProblem.CONNECTIONS_OFF);

  private static final Set<ConnectionProblem> OF_PATHS =
      Set.of(
          ConnectionProblem.CONNECTIONS_OUTPUT_FILTERED, ConnectionProblem.CONNECTIONS_PATH_FAILED);

  private final String name;

  /** The nodes that get this node's clients, or pass their packets on. */
  private final Set<String> successors = new TreeSet<>();

  MoveRisks(NodeState node, ClusterStatus cluster, Forecast forecast) {
    name = node.entry().name();
    forecast.owners().stream()
        .filter(it -> it.after() > it.before())
        .forEach(it -> successors.add(it.node()));
    for (ClusterStatus.Node each : cluster.nodes()) {
      var other = new NodeState(each);
      boolean routes = node.routes() > 0 && other.routes() > 0;
      // The packets that a node serves for others enter at an owner or a route, and pass the ring.
      boolean ring = node.servesForOthers() && other.hasClients();
      // A node that has lost its IPs already does not know which node has got them.
      boolean heir =
          node.entry().connections() != null && (each.owned() > 0 || other.servesForOthers());
      if (each.member() && (routes || ring || heir || each.connections() != null)) {
        successors.add(each.name());
      }
    }
    successors.remove(name);
  }

  /** Whether only the check before a move, or {@code --strict}, looks at this cause. */
  static boolean isOfTheCheck(ProblemKind cause) {
    return OF_PATHS.contains(cause)
        || Set.of(
                ConnectionProblem.CONNECTIONS_DRAIN_DIFFERS,
                ConnectionProblem.CONNECTIONS_QDISC_FQ,
                ConnectionProblem.CONNECTIONS_LRO)
            .contains(cause);
  }

  /** Returns the risks before the move, given the node's new check if there is one. */
  List<String> before(
      ClusterStatus cluster, @Nullable Coverage coverage, @Nullable DrainCheck check) {
    List<String> risks = new ArrayList<>();
    if (check == null) {
      risks.add(
          name
              + " has not tested its forwarding paths. Remedy: upgrade its speaker and the one"
              + " that answers, or repeat the command.");
    } else {
      risks.addAll(failed(check));
      risks.addAll(untested(check));
    }
    risks.addAll(reported(cluster));
    for (ClusterStatus.Node each : cluster.nodes()) {
      if (successors.contains(each.name()) && each.report() == null) {
        risks.add(each.name() + " has sent no report. Remedy: repeat the command.");
      }
    }
    Integer open = check == null ? null : check.openWithoutDrain();
    boolean undrained = coverage != null && coverage.ipsWithoutDrain() > 0;
    if (open == null ? undrained : open > 0) {
      risks.add(
          (open == null
                  ? "Uncounted connections go"
                  : Plural.of(open, "open connection") + (open == 1 ? " goes" : " go"))
              + " to IPs of "
              + name
              + " without connections.drain or with a failing check. Remedy: give their services"
              + " the setting, or end these connections first.");
    }
    return risks.stream().distinct().toList();
  }

  List<String> failed(DrainCheck check) {
    return check.problems().stream().map(it -> sentence(name, it)).toList();
  }

  private List<String> untested(DrainCheck check) {
    List<String> risks = new ArrayList<>();
    for (PathStatus.Path path : check.paths()) {
      if (path.result().equals(PathStatus.UNTESTED) && successors.contains(path.peer())) {
        risks.add(
            "The path from %s to %s on %s is not tested: %s."
                .formatted(name, path.peer(), path.link(), path.reason()));
      }
    }
    if (check.pathCount() > check.paths().size()) {
      risks.add(
          Plural.of(check.pathCount(), "path") + " of " + name + " have not passed their test.");
    }
    return risks;
  }

  /**
   * Returns the problems of the node and its successors. It leaves out those of the node's own
   * paths, for which a check has newer results.
   */
  List<String> reported(ClusterStatus cluster) {
    List<String> risks = new ArrayList<>();
    for (ClusterStatus.Node each : cluster.nodes()) {
      boolean own = each.name().equals(name);
      if (own || successors.contains(each.name())) {
        each.reported()
            .obstacles()
            .filter(it -> it.concernsConnections() && !HARMLESS.contains(ProblemCatalog.kindOf(it)))
            .filter(
                it -> !OF_PATHS.contains(ProblemCatalog.kindOf(it)) || (!own && isOfThirdNode(it)))
            .forEach(it -> risks.add(sentence(each.name(), it)));
      }
    }
    return risks;
  }

  private boolean isOfThirdNode(Problem problem) {
    return !problem.peer().isEmpty() && !problem.peer().equals(name);
  }

  private static String sentence(String node, Problem problem) {
    return node + " reports: " + problem.message() + ". Remedy: " + problem.remedy() + ".";
  }
}
