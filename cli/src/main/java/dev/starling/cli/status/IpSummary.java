package dev.starling.cli.status;

import dev.starling.status.node.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Stands in for a list of IPs that is too long to read. */
public final class IpSummary {
  public static final int ROWS_MAX = 100;
  private static final int SILENT_MAX = 20;

  private IpSummary() {}

  /** Counts the IPs of each owner, and those without one by their reason. */
  static Table of(List<NodeStatus.Ip> ips) {
    Map<String, Integer> counts = new TreeMap<>();
    for (var ip : ips) {
      String owner = ip.owner() != null ? ip.owner() : "(none)";
      counts.merge(
          ip.isSilent() ? owner + ", silent " + Objects.toString(ip.silence(), "") : owner,
          1,
          Integer::sum);
    }
    Table table = new Table("OWNER", "IPS");
    counts.forEach((owner, count) -> table.row(owner, count));
    return table;
  }

  /** Returns the first IPs that are not announced. */
  static List<NodeStatus.Ip> silent(List<NodeStatus.Ip> ips) {
    return ips.stream().filter(NodeStatus.Ip::isSilent).limit(SILENT_MAX).toList();
  }
}
