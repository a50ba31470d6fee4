package dev.starling.netfilter.gateway;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.RouteTable;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the rules, routes and marks of one family's gateways, without I/O.
 *
 * <p>Each gateway has a <i>slot</i>, which gives it a table, a mark and four rule priorities. The
 * kernel's routes record the slots, so the next speaker keeps them, and one of another cluster
 * avoids them.
 */
public final class GatewayLayout {
  /** Half of the slots, so that new gateways are in force before the old ones are removed. */
  public static final int GATEWAYS_MAX = ReplyMarks.SLOTS / 2;

  /** After the rules of network plugins, and shortly before the main table. */
  private static final int FIRST_PRIORITY = 32_600;

  private static final int PRIORITIES = 4;

  /** Also covers a default route that is written as two halves. */
  private static final int DEFAULT_PREFIX = 1;

  /** A gateway on the link with this index. */
  public record Hop(ServiceIp gateway, int link) {}

  public final Set<RouteTable.Entry> routes = new LinkedHashSet<>();
  public final Set<RoutingRules.Entry> rules = new LinkedHashSet<>();
  public final Map<Integer, ReplyMarks.Marked> marks = new TreeMap<>();

  private final int hash;
  private final int firstTable;
  private final Map<Hop, Integer> slots = new HashMap<>();
  private final Map<Hop, RouteTable.Entry> defaults = new HashMap<>();
  private final Set<Integer> foreign = new HashSet<>();

  /** Takes the routes and rules that the kernel has. */
  public GatewayLayout(
      String cluster, List<RouteTable.Entry> oldRoutes, List<RoutingRules.Entry> oldRules) {
    hash = Math.floorMod(cluster.hashCode(), RouteTable.GATEWAY_TABLES / ReplyMarks.SLOTS);
    firstTable = RouteTable.GATEWAY_TABLE + hash * ReplyMarks.SLOTS;
    Stream.concat(
            oldRoutes.stream().filter(RouteTable.Entry::isOfGateway).map(it -> (int) it.table()),
            oldRules.stream().map(RoutingRules.Entry::table))
        .filter(table -> table >= RouteTable.GATEWAY_TABLE && !ownsTable(table))
        .forEach(table -> foreign.add((table - RouteTable.GATEWAY_TABLE) % ReplyMarks.SLOTS));
    for (RouteTable.Entry route : oldRoutes) {
      int slot = (int) route.table() - firstTable;
      if (owns(route) && route.via() != null && !foreign.contains(slot)) {
        var hop = new Hop(new ServiceIp(route.via()), route.device());
        slots.put(hop, slot);
        defaults.put(hop, route);
      }
    }
  }

  private boolean ownsTable(long table) {
    return table >= firstTable && table < (long) firstTable + ReplyMarks.SLOTS;
  }

  public boolean owns(RouteTable.Entry route) {
    return route.isOfGateway() && ownsTable(route.table());
  }

  public boolean owns(RoutingRules.Entry rule) {
    int slot = Math.floorDiv(rule.priority() - FIRST_PRIORITY, PRIORITIES);
    return ownsTable(rule.table())
        || (slot >= 0 && slot < ReplyMarks.SLOTS && !foreign.contains(slot));
  }

  /** Returns the slots of the hops within the limit. A new hop never displaces one in force. */
  public Map<Hop, Integer> place(Set<Hop> hops) {
    Map<Hop, Integer> placed = new HashMap<>(slots);
    placed.keySet().retainAll(hops);
    var free =
        IntStream.range(0, ReplyMarks.SLOTS)
            .map(i -> (hash + i) % ReplyMarks.SLOTS)
            .filter(slot -> !foreign.contains(slot) && !slots.containsValue(slot))
            .iterator();
    for (Hop hop : hops.stream().sorted(Comparator.comparing(Hop::gateway)).toList()) {
      if (placed.size() < GATEWAYS_MAX && free.hasNext()) {
        placed.computeIfAbsent(hop, _ -> free.nextInt());
      }
    }
    return placed;
  }

  /** Returns the link on which a gateway is in force without an address in its subnet. */
  public Optional<Integer> unnumberedLinkOf(ServiceIp gateway) {
    return defaults.entrySet().stream()
        .filter(it -> it.getValue().onLink() && it.getKey().gateway.equals(gateway))
        .map(it -> it.getKey().link)
        .min(Comparator.naturalOrder());
  }

  public boolean isInForce(Hop hop) {
    return slots.containsKey(hop);
  }

  /**
   * Fills a slot's table. Its throw routes leave the replies to the other nodes as they are.
   *
   * @param onLink whether the gateway is in no subnet of its link
   */
  public void addRoutes(int slot, Hop hop, boolean onLink, Set<InetAddress> nodes) {
    boolean ipv6 = hop.gateway.isIpv6();
    for (InetAddress node : nodes) {
      if (new ServiceIp(node).isIpv6() == ipv6 && !node.isLoopbackAddress()) {
        routes.add(
            route(
                slot,
                node,
                ipv6 ? 128 : 32,
                /* via= */ null,
                ipv6 ? HostNetwork.LOOPBACK : 0,
                /* onLink= */ false));
      }
    }
    InetAddress any = ServiceIp.of(ipv6 ? "::" : "0.0.0.0").address();
    // The kernel needs the flag only to add the route, so a change of addresses replaces none.
    routes.add(
        defaults.getOrDefault(hop, route(slot, any, 0, hop.gateway.address(), hop.link, onLink)));
  }

  private RouteTable.Entry route(
      int slot, InetAddress to, int length, @Nullable InetAddress via, int link, boolean onLink) {
    return new RouteTable.Entry(
        to, length, RouteTable.GATEWAY_METRIC, (long) firstTable + slot, via, link, null, onLink);
  }

  /** Leads the marked replies of these IPs to a slot's table. */
  public void addByMark(int slot, String link, Set<ServiceIp> ips, List<Subnet> routed) {
    marks.put(ReplyMarks.markOf(slot), new ReplyMarks.Marked(link, ips));
    // A firewall's lookup of the reverse path ignores the suppression of the default route.
    rules.add(
        new RoutingRules.Entry(
            FIRST_PRIORITY - 1,
            null,
            ReplyMarks.REQUEST | ReplyMarks.markOf(slot),
            null,
            firstTable + slot,
            RoutingRules.SUPPRESS_NONE));
    addRules(slot, null, ReplyMarks.markOf(slot), routed);
  }

  /** Leads the packets from these IPs to a slot's table. */
  public void addBySource(int slot, Set<ServiceIp> ips, List<Subnet> routed) {
    ips.forEach(ip -> addRules(slot, ip, 0, routed));
  }

  /*
   * The gateway replaces the default route and the routes of the routed subnets. Longer prefixes,
   * such as those of Pods, stay in force.
   */
  private void addRules(int slot, @Nullable ServiceIp from, int mark, List<Subnet> routed) {
    routed.forEach(subnet -> addPair(slot, from, mark, subnet));
    addPair(slot, from, mark, null);
  }

  private void addPair(int slot, @Nullable ServiceIp from, int mark, @Nullable Subnet to) {
    int priority = FIRST_PRIORITY + slot * PRIORITIES + (to == null ? 2 : 0);
    int replaced = to == null ? DEFAULT_PREFIX : to.length();
    rules.add(new RoutingRules.Entry(priority, from, mark, to, RoutingRules.MAIN_TABLE, replaced));
    rules.add(
        new RoutingRules.Entry(
            priority + 1, from, mark, to, firstTable + slot, RoutingRules.SUPPRESS_NONE));
  }
}
