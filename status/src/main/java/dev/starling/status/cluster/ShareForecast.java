package dev.starling.status.cluster;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.status.node.BalancedIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Predicts the shares of the balanced IPs without some nodes. */
final class ShareForecast {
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

  private final Set<String> down;
  private final int limit;
  private final List<Forecast.ShareChange> changes = new ArrayList<>();
  private final SortedSet<String> losers = new TreeSet<>();
  private int count;
  private boolean dependsOnOwner;
  private boolean full;

  ShareForecast(Set<String> down, int limit) {
    this.down = down;
    this.limit = Math.min(limit, LISTED_MAX);
  }

  /**
   * Follows an IP that stays announced.
   *
   * @param owner its next owner; null if it is only routed
   */
  void follow(BalancedIp ip, @Nullable String owner, boolean moves) {
    List<BalancedIp.Group> after = ip.groups().stream().map(it -> without(it, owner)).toList();
    dependsOnOwner |= moves && hasReasonOfOwner(ip);
    if (after.equals(ip.groups())) {
      return;
    }
    ip.nodes().stream().filter(down::contains).forEach(it -> losers.add(it));
    full |= ip.nodes().size() >= Balance.NODES_MAX;
    if (count++ < limit) {
      changes.add(new Forecast.ShareChange(ip.ip(), ip.groups(), after));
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

  /** Returns how many IPs would have other shares; null if none would. */
  @Nullable Integer count() {
    return count == 0 ? null : count;
  }

  List<Forecast.ShareChange> changes() {
    return changes;
  }

  List<String> notes(boolean drain) {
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
