package dev.starling.cli.drain;

import dev.starling.core.ProblemCatalog;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.ServicePrimary;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What the members' reports say about promotions. A host owns an IP before its {@code onClaim} has
 * ended, so the owner of an IP does not tell whether the service has a primary.
 */
record Promotions(ClusterStatus cluster) {
  /** A problem, and the node that reports it. */
  record Trouble(String node, Problem problem) {
    String sentence() {
      return (node + " reports: " + problem.message() + " " + problem.remedy()).strip();
    }
  }

  /** Whether any member reports a role in the service. */
  boolean hasRoles(String service) {
    return cluster.primaryOf(service).isPresent();
  }

  /** Returns the member whose {@code onClaim} has succeeded. */
  Optional<String> primary(String service) {
    return cluster.primaryOf(service).map(ServicePrimary::primary);
  }

  /** Returns why the owner of a service's IPs is not its primary yet; empty if nothing is due. */
  Optional<String> whyNotPromoted(String service, String owner) {
    ClusterStatus.Node node = cluster.node(owner).orElse(null);
    if (node == null || !hasRoles(service)) {
      return Optional.empty();
    }
    if (new NodeState(node).lacksReport()) {
      return Optional.of(owner + " does not report its role in " + service);
    }
    return node.reported()
        .partIn(service)
        .filter(part -> !part.role().equals(ServicePrimary.PRIMARY))
        .map(
            part ->
                "%s is not the primary of %s yet; its role is %s"
                    .formatted(owner, service, part.role()));
  }

  /** Returns the problems with one of these codes that any node reports for the service. */
  List<Trouble> troubles(String service, ProblemCode... codes) {
    List<Trouble> found = new ArrayList<>();
    for (ClusterStatus.Node node : cluster.nodes()) {
      node.reported()
          .obstacles()
          .filter(it -> List.of(codes).contains(ProblemCatalog.kindOf(it)) && concerns(it, service))
          .forEach(it -> found.add(new Trouble(node.name(), it)));
    }
    return found;
  }

  private boolean concerns(Problem problem, String service) {
    if (!problem.service().isEmpty()) {
      return problem.service().equals(service);
    }
    // For 0.5 members: only the message names the service. A problem that names only other services
    // must not fail the move of this one. One that names none counts, because it may be the cause.
    return names(problem, service)
        || cluster.primaries().stream().noneMatch(other -> names(problem, other.service()));
  }

  private static boolean names(Problem problem, String service) {
    return Pattern.compile("(?<![\\w-])" + Pattern.quote(service) + "(?![\\w-])")
        .matcher(problem.message())
        .find();
  }

  /** Returns a sentence for each standby of the service that would not be promoted. */
  List<String> unfitStandbys(String service) {
    return cluster.primaryOf(service).stream()
        .flatMap(it -> it.standbys().stream())
        .filter(it -> !it.fit())
        .map(it -> "%s is no fit standby of %s: %s.".formatted(it.node(), service, it.unfit()))
        .toList();
  }
}
