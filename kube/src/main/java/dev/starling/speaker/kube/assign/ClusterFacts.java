package dev.starling.speaker.kube.assign;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.kube.KindStatus;
import dev.starling.speaker.kube.model.Snapshot;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the allocator takes from the speaker's own snapshot, so that both agree.
 *
 * @param poolObjectsCount whether the IPAddressPools count, and not the pools of the settings
 * @param problem why the nodes or pools are not completely known; empty if they are
 */
public record ClusterFacts(Set<ServiceIp> nodeAddresses, boolean poolObjectsCount, String problem) {
  private static final Set<String> NEEDED = Set.of("nodes", "ipaddresspools");

  /** Takes the facts from a snapshot that came from the API server, not from the cache file. */
  public static ClusterFacts of(Snapshot snapshot, List<KindStatus> kinds) {
    Set<ServiceIp> addresses =
        snapshot.nodes().values().stream()
            .flatMap(node -> node.addresses().stream())
            .map(address -> ServiceIp.parse(address.text()))
            .filter(Objects::nonNull)
            .collect(Collectors.toUnmodifiableSet());
    String problem =
        kinds.stream()
            .filter(kind -> NEEDED.contains(kind.name()) && kind.leftOut() > 0)
            .map(kind -> KindWatch.incomplete(kind.name()))
            .findFirst()
            .orElse("");
    return new ClusterFacts(addresses, snapshot.metalLb() != null, problem);
  }
}
