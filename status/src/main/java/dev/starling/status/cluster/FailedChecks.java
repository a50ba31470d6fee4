package dev.starling.status.cluster;

import dev.starling.core.ServicePlan;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.membership.ShellWords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Makes one finding of each health check that fails, and says if it fails everywhere. */
final class FailedChecks {
  private record Check(String service, String name) {}

  private FailedChecks() {}

  static void addTo(VerdictFindings findings, ClusterState state) {
    Map<Check, List<String>> failing = new LinkedHashMap<>();
    for (ClusterState.Node node : state.nodes()) {
      for (NodeReport.FailedCheck each : node.reported().checks().failed()) {
        failing
            .computeIfAbsent(new Check(each.service(), each.name()), _ -> new ArrayList<>())
            .add(node.name());
      }
    }
    if (failing.isEmpty()) {
      return;
    }
    Map<String, ServicePlan> plans = new HashMap<>();
    for (var wanted : state.election().outcome().rankings().values()) {
      plans.put(wanted.service().name(), wanted.service());
    }
    failing.forEach(
        (check, nodes) -> {
          ServicePlan plan = plans.get(check.service());
          List<String> running =
              state.nodes().stream()
                  .filter(node -> node.member() != null)
                  .map(ClusterState.Node::name)
                  .filter(node -> plan == null || plan.eligibility().of(node) != null)
                  .toList();
          add(findings, check, nodes, running.size() > 1 && nodes.containsAll(running));
        });
  }

  private static void add(
      VerdictFindings findings, Check check, List<String> nodes, boolean everywhere) {
    String fails = "The health check " + check.name() + " of " + check.service() + " fails";
    String why =
        "Run `starling why " + ShellWords.word(check.service()) + "` for the check's error.";
    findings.add(
        ProblemCode.CHECK_FAILING.word(),
        nodes,
        fails + (everywhere ? " everywhere, so no node is a better owner." : "."),
        everywhere
            ? "Look for a cause that the nodes share, such as a server that they all need, or a"
                + " mistake in the check. "
                + why
            : why);
  }
}
