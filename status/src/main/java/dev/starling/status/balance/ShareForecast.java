package dev.starling.status.balance;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.status.cluster.FeatureForecast;
import dev.starling.status.cluster.IpTable;
import dev.starling.status.cluster.VerdictFindings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Predicts the shares of the balanced IPs without some nodes. */
final class ShareForecast implements FeatureForecast {
  /** One change has up to 32 shares for each service. */
  private static final int LISTED_MAX = 1_000;

  /** These reasons depend on the owner. */
  private static final Set<String> OF_THE_OWNER =
      Set.of(
          "CANNOT_FORWARD",
          "RULES_REFUSED",
          "FLOWS_TAKEN",
          "OWNER_UNABLE",
          "NO_SEGMENT",
          "PATH_UNTESTED",
          "PATH_FAILED");

  private final ShareTable table;
  private final Set<String> down;
  private final boolean drain;
  private final int limit;
  private final List<BalanceFields.ShareChange> changes = new ArrayList<>();
  private final SortedSet<String> losers = new TreeSet<>();
  private int count;
  private boolean dependsOnOwner;
  private boolean full;

  ShareForecast(ShareTable table, Scenario scenario) {
    this.table = table;
    down = scenario.down();
    drain = scenario.drain();
    limit = Math.min(scenario.limit(), LISTED_MAX);
  }

  @Override
  public void follow(IpTable.Row row, @Nullable String nextOwner) {
    ShareTable.Entry entry = table.of(row);
    if (entry == null) {
      return;
    }
    BalancedIp ip = entry.shares();
    boolean moves = !Objects.equals(nextOwner, row.owner());
    List<BalancedIp.Group> after = ip.groups().stream().map(it -> without(it, nextOwner)).toList();
    dependsOnOwner |= moves && hasReasonOfOwner(ip);
    if (after.equals(ip.groups())) {
      return;
    }
    ip.nodes().stream().filter(down::contains).forEach(it -> losers.add(it));
    full |= ip.nodes().size() >= Balance.NODES_MAX;
    if (count++ < limit) {
      changes.add(new BalanceFields.ShareChange(ip.ip(), ip.groups(), after));
    }
  }

  private static boolean hasReasonOfOwner(BalancedIp ip) {
    return (ip.alone() != null && OF_THE_OWNER.contains(ip.alone().code()))
        || ip.leftOut().stream().anyMatch(it -> OF_THE_OWNER.contains(it.code()));
  }

  /** The owner serves a group that has no other node. */
  private BalancedIp.Group without(BalancedIp.Group group, @Nullable String owner) {
    Map<String, Integer> weights = new HashMap<>();
    group.shares().forEach(it -> weights.put(it.node(), it.weight()));
    if (weights.keySet().removeAll(down) && weights.isEmpty() && owner != null) {
      weights.put(owner, 1);
    }
    return new BalancedIp.Group(
        group.service(), group.ports(), group.hash(), BalancedIp.Share.of(weights));
  }

  @Override
  public Record fields() {
    return new BalanceFields.OfForecast(count == 0 ? null : count, changes);
  }

  @Override
  public List<String> consequences() {
    List<String> notes = new ArrayList<>();
    if (!losers.isEmpty()) {
      String nodes = VerdictFindings.listed(List.copyOf(losers), losers.size());
      notes.add(
          drain
              ? "The open connections to balanced IPs on "
                  + nodes
                  + " would go on until they close, or the drain time ends."
              : "The open connections to balanced IPs on "
                  + nodes
                  + " would break. Those on other nodes would go on.");
    }
    if (dependsOnOwner) {
      notes.add("The next owner has its own kernel and paths, so it may give more nodes a share.");
    }
    if (full) {
      notes.add(
          "At most " + Balance.NODES_MAX + " nodes serve an IP. Others may take the free places.");
    }
    return notes;
  }
}
