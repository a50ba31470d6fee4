package dev.starling.cli.feature.balance;

import dev.starling.cli.status.IpSummary;
import dev.starling.cli.status.Table;
import dev.starling.status.balance.BalancedIp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The shares of the balanced IPs, and the reasons for the missing ones. */
final class BalanceTables {
  private static final int SUMMARY_ROWS = 20;
  private static final int PORTS_MAX = 4;

  private final List<BalancedIp> ips;
  private final boolean all;

  /** Unless {@code all} is set, the tables shorten long lists. */
  BalanceTables(List<BalancedIp> ips, boolean all) {
    this.ips = ips;
    this.all = all;
  }

  Table shares() {
    Table table = new Table("BALANCED IP", "SERVICE", "PORTS", "HASH", "SHARES");
    for (BalancedIp ip : shown()) {
      for (BalancedIp.Group group : ip.groups()) {
        table.row(ip.ip(), group.service(), ports(group.ports()), group.hash(), group.text());
      }
    }
    return table;
  }

  private List<BalancedIp> shown() {
    return all || ips.size() <= IpSummary.ROWS_MAX
        ? ips
        : ips.stream()
            .sorted(Comparator.comparing(it -> !it.isReduced()))
            .limit(SUMMARY_ROWS)
            .toList();
  }

  private String ports(List<String> ports) {
    if (all || ports.size() <= PORTS_MAX) {
      return ports.isEmpty() ? "all" : String.join(" ", ports);
    }
    return String.join(" ", ports.subList(0, PORTS_MAX))
        + (" and " + (ports.size() - PORTS_MAX) + " more");
  }

  /** Prints each reason once, with the IPs that it applies to. */
  void reasons(BiConsumer<String, String> line) {
    Map<String, List<String>> alone = new LinkedHashMap<>();
    Map<String, List<String>> leftOut = new LinkedHashMap<>();
    for (BalancedIp ip : ips) {
      if (ip.alone() != null) {
        alone.computeIfAbsent(ip.alone().message(), _ -> new ArrayList<>()).add(ip.ip());
      }
      for (BalancedIp.LeftOut node : ip.leftOut()) {
        leftOut.computeIfAbsent(node.message(), _ -> new ArrayList<>()).add(ip.ip());
      }
    }
    alone.forEach((message, where) -> line.accept("alone", first(where) + ": " + message));
    leftOut.forEach((message, where) -> line.accept("left out", first(where) + ": " + message));
    if (shown().size() < ips.size()) {
      line.accept("balanced", ips.size() + " IPs in all; list them with --service or --all");
    }
  }

  private static String first(List<String> ips) {
    return ips.getFirst() + (ips.size() == 1 ? "" : " and " + (ips.size() - 1) + " more");
  }
}
