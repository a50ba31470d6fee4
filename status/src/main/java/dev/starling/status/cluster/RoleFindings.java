package dev.starling.status.cluster;

import dev.starling.core.step.problems.ProblemCode;
import dev.starling.status.node.ApplicationStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the services whose role checks name no primary, or several. */
final class RoleFindings {
  private RoleFindings() {}

  static boolean hasSeveralPrimaries(ClusterState state) {
    return primariesByService(state).values().stream().anyMatch(nodes -> nodes.size() > 1);
  }

  /** Returns the nodes whose role checks find a primary, for each service that has such checks. */
  private static Map<String, List<String>> primariesByService(ClusterState state) {
    Map<String, List<String>> primaries = new TreeMap<>();
    for (ClusterState.Node node : state.nodes()) {
      node.reported()
          .checks()
          .roles()
          .forEach(
              (service, role) -> {
                List<String> nodes = primaries.computeIfAbsent(service, _ -> new ArrayList<>());
                if (role.equals(ApplicationStatus.PRIMARY)) {
                  nodes.add(node.name());
                }
              });
    }
    return primaries;
  }

  static void addTo(VerdictFindings findings, ClusterState state) {
    primariesByService(state)
        .forEach(
            (service, nodes) -> {
              if (nodes.size() > 1) {
                findings.add(
                    ProblemCode.SEVERAL_PRIMARIES.word(),
                    nodes,
                    VerdictFindings.listed(nodes, nodes.size())
                        + " each claim to be the primary of "
                        + service
                        + ".",
                    "Stop the application on the host with the older data, and ask its manager why.");
              } else if (nodes.isEmpty() && isUnannounced(state, service)) {
                findings.add(
                    ProblemCode.NO_PRIMARY.word(),
                    List.of(),
                    "No member is the primary of " + service + ".",
                    "Have the application's manager promote a replica; the IP follows it.");
              } else if (nodes.isEmpty()) {
                addOwnerInDoubt(findings, state, service);
              }
            });
  }

  private static void addOwnerInDoubt(
      VerdictFindings findings, ClusterState state, String service) {
    List<String> owners = ownersInDoubt(state, service);
    if (!owners.isEmpty()) {
      findings.add(
          ProblemCode.NO_PRIMARY.word(),
          owners,
          "No member is known to be the primary of %s. The role check fails on %s, which keeps the IP."
              .formatted(service, owners.getFirst()),
          "Repair the application or its manager there. The IP moves once another host passes.");
    }
  }

  /** Returns the owners of a service whose role check fails. Their application may still serve. */
  static List<String> ownersInDoubt(ClusterState state, String service) {
    return state.nodes().stream()
        .filter(node -> isInDoubt(node.reported().checks(), service))
        .map(ClusterState.Node::name)
        .filter(
            node ->
                state.ips().rows().stream()
                    .anyMatch(row -> row.service().equals(service) && node.equals(row.owner())))
        .toList();
  }

  private static boolean isInDoubt(NodeReport.Checks checks, String service) {
    return ApplicationStatus.UNKNOWN_ROLE.equals(checks.roles().get(service))
        && checks.down().contains(service);
  }

  /** A primary whose speaker restarts sends no report, and keeps its IP. */
  private static boolean isUnannounced(ClusterState state, String service) {
    return state.ips().rows().subList(0, state.ips().problems()).stream()
        .anyMatch(row -> row.service().equals(service));
  }
}
