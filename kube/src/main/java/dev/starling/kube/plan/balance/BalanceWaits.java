package dev.starling.kube.plan.balance;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.election.ServiceIp;
import dev.starling.kube.plan.FlowWaits;
import dev.starling.kube.plan.ProxyWaits;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Withholds the weights of nodes that have ready Pods but should get no new flow of a balanced IP.
 * Not thread-safe.
 *
 * <p>Suppose that the first Pod of a {@code Local} Service becomes ready on n2. Its kube-proxy
 * drops the Service's packets until it has caught up, so flows that went to n2 at once would fail.
 * Each node therefore withholds its own weight while it waits for its service proxy, and also while
 * it is cordoned. It then stops its <em>offer</em> to take flows of the IP, which is how the peers
 * learn of it.
 *
 * <p>An offer covers all Services of an IP. If n2 already serves another Service of a shared IP,
 * its offer stands. So on a shared IP, every node also delays the weight of a node that has just
 * got its first Pod. {@code BalanceRulesTest} shows both waits.
 */
final class BalanceWaits implements FlowWaits {
  /** How long a node of a shared IP waits for its first weight in a Service. */
  static final long DELAY_NANOS = ProxyWaits.UNANSWERED_NANOS;

  private record Key(ServiceIp ip, String service) {}

  private final String self;

  /** When the weight of each node begins, for the Services of shared IPs. */
  private Map<Key, Map<String, Long>> fromNanos = Map.of();

  private long remainingNanos;

  BalanceWaits(String self) {
    this.self = self;
  }

  /** Returns the rules without the withheld weights. */
  @Override
  public Map<ServiceIp, ConnectionRule> apply(
      Map<ServiceIp, ConnectionRule> rules,
      Predicate<ServiceIp> cordoned,
      ProxyWaits waits,
      long nowNanos) {
    Map<Key, Map<String, Long>> before = fromNanos;
    fromNanos = new HashMap<>();
    remainingNanos = 0;
    Set<String> waiting = waits.waitingServices();
    Map<ServiceIp, ConnectionRule> result = new HashMap<>(rules);
    result.replaceAll(
        (ip, rule) -> {
          Balance balance = Balance.of(rule);
          if (balance == null) {
            return rule;
          }
          var groups =
              balance.groups().stream()
                  .map(it -> balance.shared() ? withoutNewNodes(ip, it, before, nowNanos) : it)
                  .map(it -> cordoned.test(ip) || waiting.contains(it.service()) ? noSelf(it) : it)
                  .toList();
          return new ConnectionRule(
              rule.service(),
              rule.drain(),
              rule.reset(),
              rule.hasBackend(),
              new Balance(groups, balance.shared()));
        });
    return result;
  }

  @Override
  public long remainingNanos() {
    return remainingNanos;
  }

  private Balance.Group withoutNewNodes(
      ServiceIp ip, Balance.Group group, Map<Key, Map<String, Long>> before, long nowNanos) {
    var key = new Key(ip, group.service());
    Map<String, Long> known = before.get(key);
    Map<String, Long> next = new HashMap<>();
    Map<String, Integer> weights = new TreeMap<>(group.weights());
    for (String node : group.weights().keySet()) {
      long from = known == null ? nowNanos : known.getOrDefault(node, nowNanos + DELAY_NANOS);
      next.put(node, from);
      long left = from - nowNanos;
      if (left > 0) {
        weights.remove(node);
        remainingNanos = remainingNanos == 0 ? left : Math.min(remainingNanos, left);
      }
    }
    fromNanos.put(key, next);
    // A new node is better than the owner, which may have no Pod of this Service.
    return weights.isEmpty() ? group : with(group, weights);
  }

  private Balance.Group noSelf(Balance.Group group) {
    Map<String, Integer> weights = new TreeMap<>(group.weights());
    weights.put(self, 0);
    return with(group, weights);
  }

  private static Balance.Group with(Balance.Group group, Map<String, Integer> weights) {
    return new Balance.Group(
        group.service(), group.ports(), group.byClient(), group.otherWeight(), weights);
  }
}
