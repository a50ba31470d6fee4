package dev.starling.cli.drain;

import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.status.UnknownNames;
import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.membership.ShellWords;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.IpPage;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.cluster.ServicePrimary;
import dev.starling.status.control.MoveArgument;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Judges a move before it is requested. The speakers decide by their own rules anyway; this check
 * spares the operator a wait for a move that cannot come, and names the cause.
 */
final class MoveCheck {
  private final SpeakerClient client;
  private final ClusterStatus cluster;
  private final String service;
  private final String host;
  private final boolean forced;

  MoveCheck(SpeakerClient client, ClusterStatus cluster, MoveArgument move) {
    this.client = client;
    this.cluster = cluster;
    service = move.service();
    host = move.host();
    forced = move.forced();
  }

  /** Returns why the move is refused, as one or two sentences. */
  Optional<String> refusal() {
    if (unknownService().isPresent()) {
      return unknownService();
    }
    ClusterStatus.Node node = cluster.node(host).orElse(null);
    if (node == null) {
      NavigableSet<String> names = new TreeSet<>();
      cluster.nodes().forEach(it -> names.add(it.name()));
      return Optional.of(
          "the cluster has no host '" + host + "'" + UnknownNames.names(host, names) + ".");
    }
    return unableToServe(node).or(() -> forced && hasPrimary() ? Optional.empty() : unsafe(node));
  }

  private boolean hasPrimary() {
    return cluster.primaryOf(service).isPresent();
  }

  /** Returns the refusal of a name that is no service's. */
  Optional<String> unknownService() {
    if (hasPrimary() || !AnnouncersReader.of(client, service).isEmpty()) {
      return Optional.empty();
    }
    NavigableSet<String> names = new TreeSet<>();
    cluster.primaries().stream().map(ServicePrimary::service).forEach(names::add);
    AnnouncersReader.all(client, host).values().forEach(ip -> names.add(ip.service()));
    if (cluster.node(service).isPresent() && names.contains(host)) {
      return Optional.of(
          "%s is a host, and %s a service. The service comes first: starling move %s %s"
              .formatted(service, host, ShellWords.word(host), ShellWords.word(service)));
    }
    // A voter learns only of the services that have a primary.
    boolean voter = cluster.node(cluster.node()).filter(ClusterStatus.Node::voteOnly).isPresent();
    return Optional.of(
        "%s knows no service '%s'%s%s."
            .formatted(
                cluster.node(),
                service,
                voter ? " with a primary" : "",
                UnknownNames.names(service, names)));
  }

  /** Returns the obstacles that {@code --force} cannot remove. */
  private Optional<String> unableToServe(ClusterStatus.Node node) {
    var state = new NodeState(node);
    if (!state.isMember()) {
      return Optional.of(host + " is not a member of the group. Start its speaker.");
    }
    if (node.voteOnly()) {
      return Optional.of(host + " only votes, and runs no service.");
    }
    if (state.isDraining()) {
      return Optional.of(host + " is drained. Run 'starling undrain' there.");
    }
    if (state.lacksReport()) {
      return Optional.of(host + " does not report its state. Repeat the command.");
    }
    return switch (exclusion()) {
      case "NODE_NOT_LISTED" ->
          Optional.of(host + " is not among the nodes of " + service + ". Add it to that setting.");
      case "SETTINGS_DIFFER" ->
          Optional.of("the settings of " + host + " do not let it own " + service + ".");
      case "NO_USABLE_LINK" -> Optional.of(host + " has no usable interface for " + service + ".");
      default ->
          !hasPrimary() || node.reported().partIn(service).isPresent()
              ? Optional.empty()
              : Optional.of(
                  "%s reports no role in %s. It must be among the service's nodes, and have onClaim in its file."
                      .formatted(host, service));
    };
  }

  /** Returns why the election passes over the host; empty if it does not, or on a voter. */
  private String exclusion() {
    return client
        .get("/api/ips?limit=1&service=" + SpeakerClient.encoded(service), IpPage.class)
        .ips()
        .stream()
        .flatMap(ip -> ip.excluded().stream())
        .filter(it -> it.node().equals(host))
        .map(IpPage.Exclusion::reason)
        .findFirst()
        .orElse("");
  }

  private Optional<String> unsafe(ClusterStatus.Node node) {
    String unfit = node.reported().partIn(service).map(PrimaryStatus::unfit).orElse("");
    if (!unfit.isEmpty()) {
      return Optional.of(
          "%s is no fit standby of %s: %s. 'starling status' has the remedy. Or give --force, and lose the writes that it lacks."
              .formatted(host, service, unfit));
    }
    List<String> failing =
        node.reported().checks().failed().stream()
            .filter(check -> check.service().equals(service))
            .map(NodeReport.FailedCheck::name)
            .toList();
    // A report lists only the first few failing checks, but the election knows of all.
    if (failing.isEmpty() && !List.of("CHECK_FAILED", "UNHEALTHY").contains(exclusion())) {
      return Optional.empty();
    }
    String names = failing.isEmpty() ? "" : " (" + String.join(", ", failing) + ")";
    return Optional.of(
        "%s fails its checks of %s%s. Repair it%s."
            .formatted(host, service, names, hasPrimary() ? ", or give --force" : ""));
  }

  /**
   * Returns a warning if the service will not stay. With a failback time, the service rests with
   * the host that ranks first, so any other host loses it again.
   */
  Optional<String> failbackWarning() {
    if (exclusion().equals("FAILBACK")) {
      return Optional.empty();
    }
    return new Promotions(cluster)
        .primary(service)
        .flatMap(cluster::node)
        .flatMap(
            old ->
                Optional.ofNullable(old.reported().settings().failbacks().get(service))
                    .map(
                        failback ->
                            "Warning: %s has 'failback: %s', so it will move back to %s. To keep it on %s, set 'failback: never', or name %s first in prefer."
                                .formatted(service, failback, old.name(), host, host)));
  }
}
