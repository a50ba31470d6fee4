package dev.starling.speaker.cli.table;

import dev.starling.speaker.status.json.JsonTree;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Stands in for a list of IPs that is too long to read. */
public final class IpSummary {
  static final int ROWS_MAX = 100;
  private static final int SILENT_MAX = 20;

  private IpSummary() {}

  /** Counts the IPs of each owner, and those without one by their reason. */
  static Table of(List<JsonTree> ips) {
    Map<String, Integer> counts = new TreeMap<>();
    for (JsonTree ip : ips) {
      String owner = ip.has("owner") ? ip.text("owner") : "(none)";
      counts.merge(
          isSilent(ip) ? owner + ", silent " + ip.text("silence") : owner, 1, Integer::sum);
    }
    Table table = new Table("OWNER", "IPS");
    counts.forEach((owner, count) -> table.row(owner, count.toString()));
    return table;
  }

  /** Returns the first IPs that are not announced. */
  static List<JsonTree> silent(List<JsonTree> ips) {
    return ips.stream().filter(IpSummary::isSilent).limit(SILENT_MAX).toList();
  }

  /** Whether an IP has no owner, or this node owns it and does not answer. */
  public static boolean isSilent(JsonTree ip) {
    return !ip.has("owner") || (ip.flag("owned") && !ip.flag("answering"));
  }
}
