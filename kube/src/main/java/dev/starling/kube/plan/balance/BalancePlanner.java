package dev.starling.kube.plan.balance;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceTraffic;
import dev.starling.kube.model.ServiceVerdict;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.AnnotationValues;
import dev.starling.kube.plan.ConnectionPlanner;
import dev.starling.settings.config.balance.BalanceSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which Services of an IP are balanced, at which ports, and what share of the new flows
 * each node gets. Without a balance, the IP's owner takes all flows.
 *
 * <p>Suppose that a {@code Local} Service has one ready Pod on n1, three on n2 and none on n3. The
 * weights are then 1, 3 and 0: each Pod gets the same load, and n3, which would drop the packets,
 * gets none. Under the policy {@code Cluster} the nodes have equal weights.
 *
 * <p>The Services of a shared IP each keep their own ports and nodes. A Service that cannot be
 * balanced stays with the owner, and its annotation is reported as ignored. {@code
 * BalanceRulesTest} shows each rule.
 */
final class BalancePlanner implements ConnectionPlanner.Extension {
  /** The annotation of a Service that turns {@code balance} on or off. */
  static final String BALANCE = "starling.dev/balance";

  /** The annotation of a balanced Service that chooses its hash. */
  static final String HASH = "starling.dev/balance-hash";

  private static final String NO_DRAIN =
      ModelRules.CONNECTIONS_DRAIN_ANNOTATION
          + " turns off the drain of its IP, which a balanced IP needs";

  private final boolean byDefault;
  private final Map<ObjectName, ServiceVerdict> verdicts;
  private final Map<ObjectName, List<KubeEndpoints>> slices = new HashMap<>();

  /** {@code byDefault} applies only to Services with the traffic policy Local. */
  BalancePlanner(boolean byDefault, Snapshot snapshot, Map<ObjectName, ServiceVerdict> verdicts) {
    this.byDefault = byDefault;
    this.verdicts = verdicts;
    for (KubeEndpoints slice : snapshot.endpoints()) {
      KubeService service = snapshot.services().get(slice.service());
      if (service != null && mayAsk(service, byDefault)) {
        slices.computeIfAbsent(slice.service(), _ -> new ArrayList<>()).add(slice);
      }
    }
  }

  /** Whether the default or an annotation may balance any Service. */
  static boolean isNeeded(Snapshot snapshot, boolean byDefault) {
    return snapshot.services().values().stream().anyMatch(it -> mayAsk(it, byDefault));
  }

  /** Adds the balance, and a drain if the IP has none: a flow stays on its node only by a drain. */
  @Override
  public ConnectionRule extend(
      ConnectionRule rule, ConnectionPlanner.IpServices of, AnnotationValues values) {
    String obstacle =
        of.unique() ? ConnectionPlanner.UNIQUE : (of.drainTurnedOff() ? NO_DRAIN : null);
    Balance balance = plan(of.ip(), of.services(), obstacle, values);
    if (balance == null) {
      return rule;
    }
    Duration drain = rule.drains() ? rule.drain() : Balance.DRAIN;
    return new ConnectionRule(rule.service(), drain, rule.reset(), rule.hasBackend(), balance);
  }

  private static boolean mayAsk(KubeService service, boolean byDefault) {
    return (byDefault && service.isLocal()) || service.annotations().containsKey(BALANCE);
  }

  /**
   * Returns null if no Service of the IP is balanced.
   *
   * @param sharers the oldest first
   * @param obstacle why the IP cannot be balanced, or null
   */
  private @Nullable Balance plan(
      ServiceIp ip, List<KubeService> sharers, @Nullable String obstacle, AnnotationValues values) {
    boolean shared = sharers.stream().filter(it -> !candidates(it).isEmpty()).count() > 1;
    List<Balance.Group> groups = new ArrayList<>();
    Set<Balance.Port> taken = new HashSet<>();
    for (KubeService service : sharers) {
      Boolean asked = values.of(service, BALANCE, BalanceSettings::parseFlag);
      if (!Objects.requireNonNullElse(asked, byDefault && service.isLocal())) {
        continue;
      }
      List<ServiceTraffic.Port> all = service.traffic().ports();
      String refusal = obstacle != null ? obstacle : refusalOf(all, taken);
      if (refusal == null) {
        List<Balance.Port> ports =
            all.stream().map(BalancePlanner::port).filter(taken::add).toList();
        groups.add(group(service, ports, ip, shared, values));
      } else if (asked != null) {
        values.ignore(service, BALANCE, refusal);
      }
    }
    return groups.isEmpty() ? null : new Balance(groups, shared);
  }

  /** Returns why the ports cannot be balanced, or null. An empty group would match all ports. */
  private static @Nullable String refusalOf(
      List<ServiceTraffic.Port> ports, Set<Balance.Port> taken) {
    if (ports.isEmpty()) {
      return "the Service has no TCP or UDP port";
    }
    if (ports.size() > ServiceTraffic.PORTS_MAX) {
      return "the Service has more than " + ServiceTraffic.PORTS_MAX + " ports";
    }
    return ports.stream().map(BalancePlanner::port).allMatch(taken::contains)
        ? "an older Service with its IP has the same ports"
        : null;
  }

  private static Balance.Port port(ServiceTraffic.Port port) {
    return new Balance.Port(port.udp(), port.number());
  }

  private Balance.Group group(
      KubeService service,
      List<Balance.Port> ports,
      ServiceIp ip,
      boolean shared,
      AnnotationValues values) {
    Map<String, Integer> weights = service.isLocal() ? readyPods(service, ip) : new TreeMap<>();
    if (shared && service.isLocal()) {
      weights.keySet().retainAll(candidates(service));
    } else if (shared) {
      candidates(service).forEach(node -> weights.put(node, 1));
    }
    int others = shared || service.isLocal() ? 0 : 1;
    return new Balance.Group(
        service.name().toString(), ports, readHashesClient(service, values), others, weights);
  }

  /** Returns the nodes that could announce the Service on layer 2 if it shared no IP. */
  private Set<String> candidates(KubeService service) {
    return verdicts.get(service.name()) instanceof ServiceVerdict.Announced announced
        ? announced.candidates().keySet()
        : Set.of();
  }

  private Map<String, Integer> readyPods(KubeService service, ServiceIp ip) {
    Map<String, Integer> counted = service.pods().ready(ip.isIpv6());
    if (counted != null) {
      Map<String, Integer> weights = new TreeMap<>(counted);
      weights.replaceAll((_, pods) -> Math.min(pods, Balance.WEIGHT_MAX));
      return weights;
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

  private static boolean readHashesClient(KubeService service, AnnotationValues values) {
    boolean affinity = service.traffic().clientAffinity();
    Boolean asked = values.of(service, HASH, BalanceSettings::parseHashesClient);
    if (affinity && Boolean.FALSE.equals(asked)) {
      values.ignore(service, HASH, "sessionAffinity: ClientIP needs the hash client");
    }
    return affinity || Boolean.TRUE.equals(asked);
  }
}
