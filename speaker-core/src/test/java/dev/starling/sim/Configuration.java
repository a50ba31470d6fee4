package dev.starling.sim;

import dev.starling.core.Cast;
import dev.starling.core.Event;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.spread.SpreadPlan;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What is wanted of the speakers; each hears of a change when the cluster tells it. */
final class Configuration {
  /** The services that have {@code onClaim}. */
  Set<String> withOnClaim = Set.of();

  private final Cluster cluster;
  private final Map<Integer, Set<ServiceIp>> omitted = new HashMap<>();
  private @Nullable SortedSet<String> allowed;

  /** The setting {@code address}, by service. */
  Map<String, AddressMode> addresses = Map.of();

  /** The placement settings that a node reads. */
  Function<SimNode, PlacementRules> placement = _ -> PlacementRules.NONE;

  Predicate<SimNode> spreadsEvenly = _ -> false;

  /** What a node announces to routers. */
  Function<SimNode, BgpPlan> bgp = _ -> BgpPlan.NONE;

  /** Whether the last IP has the policy {@code unique}, which makes every lease strict. */
  boolean unique = true;

  Map<ServiceIp, ConnectionRule> connections = Map.of();

  ServiceProbePlan probes = ServiceProbePlan.NONE;

  /** Changes the services that have an owner. */
  UnaryOperator<List<ServicePlan>> elected = services -> services;

  /** Replaces the plan above by that of a real settings file. */
  @Nullable Function<SimNode, Event> file;

  Configuration(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Only {@code nodes} may own the IPs that are not unique, or everybody. */
  void allow(@Nullable SortedSet<String> nodes) {
    allowed = nodes;
  }

  /** Returns the event with which the plan source of {@code node} posts a plan. */
  static Event change(SimNode node, Plan plan) {
    InetAddress bind = InetAddress.ofLiteral("198.51.100." + (node.index + 1));
    var policy =
        new LinkPolicy(node.name, bind, new LinkPolicy.BindLink(), List.of(), Set.of(), true);
    return Cast.planChanged(plan, policy, false);
  }

  /** The file of a node lacks these IPs from its next change on. */
  void omit(int index, Set<ServiceIp> ips) {
    omitted.put(index, ips);
  }

  boolean knows(int index, ServiceIp ip) {
    return !omitted.getOrDefault(index, Set.of()).contains(ip);
  }

  Event change(SimNode node, boolean drain) {
    if (file != null) {
      return file.apply(node);
    }
    Set<InetAddress> speakers = new HashSet<>();
    cluster.nodes.forEach(each -> speakers.add(cluster.network.bindOf(each.index)));
    var policy =
        new LinkPolicy(
            node.name,
            cluster.network.bindOf(node.index),
            new LinkPolicy.BindLink(),
            cluster.network.witnessIsMistyped
                ? List.of(InetAddress.ofLiteral("203.0.113.9"))
                : List.of(),
            speakers,
            true,
            Map.of(),
            Map.of(),
            Map.of(),
            withOnClaim,
            Set.of());
    return new Event.PlanChanged(
        plan(node, drain),
        policy,
        /* asked= */ false,
        cluster.fromFiles,
        placement.apply(node),
        addresses,
        bgp.apply(node),
        connections,
        HashOrders.NONE,
        probes,
        FeatureValues.NONE.with(new SpreadPlan(spreadsEvenly.test(node))));
  }

  private Plan plan(SimNode node, boolean drain) {
    var expected = new TreeSet<String>();
    for (int i = 0; i < cluster.nodes.size(); i++) {
      expected.add(SimNode.nameOf(i));
    }
    boolean differs = cluster.sabotage == Sabotage.DIFFERENT_PLAN && node.index == 0;
    SortedSet<String> owners = differs ? new TreeSet<>(List.of(node.name)) : allowed;
    var links = new TreeSet<>(List.of(SimNode.LINK));
    var available = new TreeSet<ServiceIp>(cluster.ips.subList(0, cluster.ips.size() - 1));
    var unique = new TreeSet<>(List.of(cluster.uniqueIp));
    available.removeIf(ip -> !knows(node.index, ip));
    unique.removeIf(ip -> !knows(node.index, ip));
    boolean majority = this.unique && cluster.sabotage != Sabotage.IGNORE_MAJORITY;
    return new Plan(
        expected,
        elected.apply(
            List.of(
                ServicePlan.alike("web", available, links, owners, false),
                ServicePlan.alike("lock", unique, links, null, majority))),
        drain ? "told to" : "");
  }
}
