package dev.starling.cli.drain;

import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.ServicePrimary;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Judges {@code starling promote} before it is requested. The command says that certain hosts serve
 * nothing, so it is refused if one of them shows that it still runs.
 */
record PromoteCheck(ClusterStatus cluster) {
  /** Returns why the command is refused, as one or two sentences. */
  Optional<String> refusal(boolean forced) {
    if (awaited().isEmpty()) {
      return Optional.of(
          "no node is missing. To move a primary, run 'starling move SERVICE HOST'. To promote an unfit standby, run 'starling move --force SERVICE HOST'.");
    }
    Set<String> answering = new TreeSet<>();
    ownParts().forEach(part -> answering.addAll(part.answering()));
    if (!forced && !answering.isEmpty()) {
      return Optional.of(
          "the host %s still answers, so its application may be the primary. Start its speaker or switch it off, or stop the application there and give --force."
              .formatted(String.join(", ", answering)));
    }
    if (!forced && !undemoted().isEmpty()) {
      return Optional.of(
          "onRelease has failed on %s, so its application may be the primary. Stop the application there, and give --force."
              .formatted(String.join(", ", undemoted())));
    }
    return Optional.empty();
  }

  /** Returns the hosts for which the operator vouches. */
  Set<String> awaited() {
    Set<String> hosts = undemoted();
    cluster.nodes().stream().filter(node -> !node.member()).forEach(it -> hosts.add(it.name()));
    // An edit may have taken the last primary out of the settings.
    ownParts()
        .map(PrimaryStatus::holder)
        .filter(holder -> !holder.isEmpty() && cluster.node(holder).isEmpty())
        .forEach(hosts::add);
    return hosts;
  }

  private Stream<PrimaryStatus> ownParts() {
    return cluster.node(cluster.node()).stream().flatMap(it -> it.reported().primaries().stream());
  }

  private Set<String> undemoted() {
    List<String> hosts =
        cluster.primaries().stream()
            .flatMap(it -> it.standbys().stream())
            .filter(it -> it.role().equals(ServicePrimary.UNDEMOTED))
            .map(ServicePrimary.Standby::node)
            .filter(node -> !node.equals(cluster.node()))
            .toList();
    return new TreeSet<>(hosts);
  }
}
