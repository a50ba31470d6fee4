package dev.starling.kube.plan;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.BalanceFacts;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceVerdict;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.ConnectionPlanner.Parser;
import dev.starling.kube.plan.ConnectionPlanner.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the balanced Services of each IP, with their ports and the weights of their nodes. */
final class BalancePlanner {
  private static final String BALANCE = ModelRules.BALANCE_ANNOTATION;
  private static final String HASH = ModelRules.BALANCE_HASH_ANNOTATION;

  private final Setting<Boolean> balance;
  private final Parser<Boolean> hashesClient;
  private final Map<ObjectName, ServiceVerdict> verdicts;
  private final AnnotationValues values;
  private final Map<ObjectName, List<KubeEndpoints>> slices = new HashMap<>();

  /** The default of {@code balance} applies only to Services with the traffic policy Local. */
  BalancePlanner(
      Setting<Boolean> balance,
      Parser<Boolean> hashesClient,
      Snapshot snapshot,
      Map<ObjectName, ServiceVerdict> verdicts,
      AnnotationValues values) {
    this.balance = balance;
    this.hashesClient = hashesClient;
    this.verdicts = verdicts;
    this.values = values;
    for (KubeEndpoints slice : snapshot.endpoints()) {
      KubeService service = snapshot.services().get(slice.service());
      if (service != null && mayAsk(service, balance.otherwise())) {
        slices.computeIfAbsent(slice.service(), _ -> new ArrayList<>()).add(slice);
      }
    }
  }

  /** Whether the default or an annotation may balance the Service. */
  static boolean mayAsk(KubeService service, boolean byDefault) {
    return (byDefault && service.isLocal()) || service.annotations().containsKey(BALANCE);
  }

  /**
   * Returns null if no Service of the IP is balanced.
   *
   * @param sharers the oldest first
   * @param obstacle why the IP cannot be balanced, or null
   */
  @Nullable Balance plan(ServiceIp ip, List<KubeService> sharers, @Nullable String obstacle) {
    boolean shared = sharers.stream().filter(it -> !candidates(it).isEmpty()).count() > 1;
    List<Balance.Group> groups = new ArrayList<>();
    Set<Balance.Port> taken = new HashSet<>();
    for (KubeService service : sharers) {
      Boolean asked = values.of(service, BALANCE, balance.parser());
      if (!Objects.requireNonNullElse(asked, balance.otherwise() && service.isLocal())) {
        continue;
      }
      List<BalanceFacts.Port> all = BalanceFacts.ports(service);
      String refusal = obstacle != null ? obstacle : refusalOf(all, taken);
      if (refusal == null) {
        List<Balance.Port> ports =
            all.stream().map(BalancePlanner::port).filter(taken::add).toList();
        groups.add(group(service, ports, ip, shared));
      } else if (asked != null) {
        values.ignore(service, BALANCE, refusal);
      }
    }
    return groups.isEmpty() ? null : new Balance(groups, shared);
  }

  /** Returns why the ports cannot be balanced, or null. An empty group would match all ports. */
  private static @Nullable String refusalOf(
      List<BalanceFacts.Port> ports, Set<Balance.Port> taken) {
    if (ports.isEmpty()) {
      return "the Service has no TCP or UDP port";
    }
    if (ports.size() > BalanceFacts.PORTS_MAX) {
      return "the Service has more than " + BalanceFacts.PORTS_MAX + " ports";
    }
    return ports.stream().map(BalancePlanner::port).allMatch(taken::contains)
        ? "an older Service with its IP has the same ports"
        : null;
  }

  private static Balance.Port port(BalanceFacts.Port port) {
    return new Balance.Port(port.udp(), port.number());
  }

  private Balance.Group group(
      KubeService service, List<Balance.Port> ports, ServiceIp ip, boolean shared) {
    Map<String, Integer> weights = service.isLocal() ? readyPods(service, ip) : new TreeMap<>();
    if (shared && service.isLocal()) {
      weights.keySet().retainAll(candidates(service));
    } else if (shared) {
      candidates(service).forEach(node -> weights.put(node, 1));
    }
    int others = shared || service.isLocal() ? 0 : 1;
    return new Balance.Group(
        service.name().toString(), ports, isByClient(service), others, weights);
  }

  /** Returns the nodes that could announce the Service on layer 2 if it shared no IP. */
  private Set<String> candidates(KubeService service) {
    return verdicts.get(service.name()) instanceof ServiceVerdict.Announced announced
        ? announced.candidates().keySet()
        : Set.of();
  }

  private Map<String, Integer> readyPods(KubeService service, ServiceIp ip) {
    Map<String, Integer> counted = BalanceFacts.pods(service, ip.isIpv6());
    if (counted != null) {
      counted.replaceAll((_, pods) -> Math.min(pods, Balance.WEIGHT_MAX));
      return counted;
    }
    Map<String, Integer> oneEach = new TreeMap<>();
    for (KubeEndpoints slice : slices.getOrDefault(service.name(), List.of())) {
      for (KubeEndpoints.Endpoint endpoint : slice.endpoints()) {
        if (endpoint.node() != null && endpoint.isReady()) {
          oneEach.put(endpoint.node(), 1);
        }
      }
    }
    return oneEach;
  }

  private boolean isByClient(KubeService service) {
    boolean affinity = service.annotations().containsKey(BalanceFacts.AFFINITY);
    Boolean asked = values.of(service, HASH, hashesClient);
    if (affinity && Boolean.FALSE.equals(asked)) {
      values.ignore(service, HASH, "sessionAffinity: ClientIP needs the hash client");
    }
    return affinity || Boolean.TRUE.equals(asked);
  }
}
