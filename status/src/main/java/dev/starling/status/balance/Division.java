package dev.starling.status.balance;

import dev.starling.core.json.JsonField;
import dev.starling.status.json.Json;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The short form of a {@link BalancedIp} that speakers exchange. It names neither the IP nor its
 * only service, so that many IPs have an equal one. Other releases read it, so only add components.
 *
 * @param leftOut the code for each node
 * @param alone the code; empty while the IP is balanced
 */
public record Division(
    List<Group> groups,
    @JsonField.OmitEmpty Map<String, String> leftOut,
    @JsonField.OmitEmpty String alone) {

  /** The weight of each node. The {@code service} is empty if the IP has only one. */
  public record Group(@JsonField.OmitEmpty String service, Map<String, Integer> weights) {}

  public static Division of(BalancedIp ip) {
    Map<String, String> leftOut = new TreeMap<>();
    ip.leftOut().forEach(it -> leftOut.put(it.node(), it.code()));
    return new Division(
        ip.groups().stream().map(it -> group(it, ip.groups().size() > 1)).toList(),
        leftOut,
        ip.alone() == null ? "" : ip.alone().code());
  }

  private static Group group(BalancedIp.Group group, boolean named) {
    Map<String, Integer> weights = new TreeMap<>();
    group.shares().forEach(it -> weights.put(it.node(), it.weight()));
    return new Group(named ? group.service() : "", weights);
  }

  /** Returns the nodes that have a weight in any group. */
  public SortedSet<String> nodes() {
    SortedSet<String> nodes = new TreeSet<>();
    groups.forEach(it -> nodes.addAll(it.weights().keySet()));
    return nodes;
  }

  /** Returns its size in a message. */
  public int bytes() {
    return Json.bytes(this).length;
  }
}
