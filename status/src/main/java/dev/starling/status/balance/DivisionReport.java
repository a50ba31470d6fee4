package dev.starling.status.balance;

import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.election.ServiceIp;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.node.RoutingStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Lists the divisions that are in force on this node, for its report. */
final class DivisionReport {
  private static final int BYTES_MAX = 12_000;
  private static final int BYTES_MIN = 1_000;

  /** All members reply at once, to the socket that also receives the heartbeats. */
  private static final int CLUSTER_BYTES = 96_000;

  /** The field {@code ips} without its elements, and a comma. */
  private static final int ENTRY_BYTES = 10;

  private DivisionReport() {}

  /**
   * Returns as many as fit. A peer's own view stands in for a missing one, so those that lack a
   * node come first: only this node may know of that fault.
   */
  static List<BalanceFields.Divided> of(NodeStatus status, ElectionSnapshot election) {
    if (BalanceFields.in(status).isEmpty()) {
      return List.of();
    }
    int room =
        Math.clamp(CLUSTER_BYTES / Math.max(1, election.facts().size()), BYTES_MIN, BYTES_MAX);
    List<BalanceFields.Divided> report = new ArrayList<>();
    var all = new ArrayList<>(inForce(status, election).entrySet());
    all.sort(Comparator.comparingInt(it -> -urgency(it.getKey())));
    for (Map.Entry<Division, List<String>> each : all) {
      int left = room - each.getKey().bytes() - ENTRY_BYTES;
      List<String> ips = new ArrayList<>();
      for (String ip : each.getValue()) {
        int bytes = ip.length() + "\"\",".length();
        if (bytes <= left) {
          left -= bytes;
          ips.add(ip);
        }
      }
      if (!ips.isEmpty()) {
        report.add(new BalanceFields.Divided(ips, each.getKey()));
        room = left;
      }
    }
    return report;
  }

  private static int urgency(Division division) {
    boolean fault = !List.of("", "NO_OTHER_NODE").contains(division.alone());
    return fault ? 2 : Math.min(1, division.leftOut().size());
  }

  private static Map<Division, List<String>> inForce(NodeStatus status, ElectionSnapshot election) {
    Set<String> routed =
        status.routes().stream()
            .filter(RoutingStatus.Route::delivered)
            .map(RoutingStatus.Route::ip)
            .collect(Collectors.toSet());
    Map<Division, List<String>> ips = new LinkedHashMap<>();
    for (BalancedIp ip : BalanceFields.in(status)) {
      String owner = election.outcome().owners().get(ServiceIp.of(ip.ip()));
      if (owner == null ? routed.contains(ip.ip()) : owner.equals(status.node())) {
        ips.computeIfAbsent(Division.of(ip), _ -> new ArrayList<>()).add(ip.ip());
      }
    }
    return ips;
  }
}
