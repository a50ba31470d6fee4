package dev.starling.speaker.report.why;

import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import dev.starling.kube.pipeline.ClusterService;
import dev.starling.speaker.announce.bgp.BgpReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The services that this speaker knows, including those that have no IP in its status.
 *
 * @param generalLinks the links of a service that names none
 * @param cluster empty on hosts
 */
public record Catalog(
    List<ServicePlan> services,
    List<String> generalLinks,
    BgpReport bgp,
    List<ClusterService> cluster) {

  /** Returns the catalog without the cluster's other Services. */
  Catalog about(String service) {
    List<ClusterService> one = cluster.stream().filter(it -> it.name().equals(service)).toList();
    return new Catalog(services, generalLinks, bgp, one);
  }

  Map<String, Set<ServiceIp>> ipsByName() {
    Map<String, Set<ServiceIp>> ips = new HashMap<>();
    Function<String, Set<ServiceIp>> of = name -> ips.computeIfAbsent(name, _ -> new TreeSet<>());
    // On Kubernetes a plan's name lists all Services that share its IPs.
    if (cluster.isEmpty()) {
      services.forEach(it -> of.apply(it.name()).addAll(it.ips()));
    }
    bgp.status().plan().services().forEach(it -> of.apply(it.name()).addAll(it.ips()));
    for (ClusterService it : cluster) {
      of.apply(it.name())
          .addAll(it.ips().stream().map(ServiceIp::parse).filter(Objects::nonNull).toList());
    }
    return ips;
  }
}
