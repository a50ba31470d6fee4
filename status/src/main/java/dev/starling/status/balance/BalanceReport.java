package dev.starling.status.balance;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.balance.buckets.BalanceStatus;
import dev.starling.core.pipeline.explain.MappedList;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Converts the core's shares into the status. */
final class BalanceReport {
  private BalanceReport() {}

  /** Returns the IPs in order. The list converts an IP each time that it is read. */
  static List<BalancedIp> of(String node, Map<ServiceIp, BalanceStatus> statuses) {
    return new MappedList<>(
        statuses.entrySet().stream().sorted(Map.Entry.comparingByKey()).toList(),
        it -> ip(node, it.getKey(), it.getValue()));
  }

  private static BalancedIp ip(String node, ServiceIp ip, BalanceStatus status) {
    BalanceStatus.Alone alone = status.alone();
    Set<String> servers = new TreeSet<>();
    status.groups().forEach(it -> servers.addAll(it.weights().keySet()));
    // The owner may still divide the flows among the nodes that can forward packets.
    boolean unknown = alone == BalanceStatus.Alone.CANNOT_FORWARD && !servers.contains(node);
    return new BalancedIp(
        ip.text(),
        status.groups().stream()
            .map(it -> group(it.group(), unknown ? Map.of() : it.weights()))
            .toList(),
        status.leftOut().entrySet().stream()
            .map(it -> BalanceReasons.leftOutEntry(it.getKey(), it.getValue().name()))
            .toList(),
        alone == null
            ? null
            : BalanceReasons.aloneEntry(alone.name(), node, unknown ? Set.of() : servers));
  }

  private static BalancedIp.Group group(Balance.Group group, Map<String, Integer> weights) {
    return new BalancedIp.Group(
        group.service(),
        group.ports().stream().map(Balance.Port::text).toList(),
        group.byClient() ? "client" : "flow",
        BalancedIp.Share.of(weights));
  }
}
