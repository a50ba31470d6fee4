package dev.starling.status.cluster;

import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.PeerMessage;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.Speaker;
import dev.starling.core.absence.restart.Grace;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.status.StatusFeatures;
import dev.starling.status.json.FeatureFields;
import dev.starling.status.json.Json;
import dev.starling.status.node.ConnectionsStatus;
import dev.starling.status.node.GroupStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The overview of a real core whose members have all described themselves. */
public final class LargeCluster {
  final List<String> nodes;
  final Map<String, PeerReport> reports = new HashMap<>();
  final ClusterAssembler assembler = new ClusterAssembler(StatusFeatures.ALL);
  public RoutedIps routes = new RoutedIps(List.of());
  List<Grace> graces = List.of();
  List<ConnectionsStatus.Drain> drains = List.of();

  /** The features' fields of n1's own status. */
  public FeatureFields own = FeatureFields.NONE;

  private final Speaker core;
  private long now = 1;

  public LargeCluster(int size, int ips) {
    this(size, size, ips);
  }

  /** Only the first {@code up} nodes are members; with none, the core has no view. */
  public LargeCluster(int up, int size, int ips) {
    nodes = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
    List<MemberId> members = nodes.stream().map(node -> MemberId.of(node, 1)).toList();
    core =
        new Speaker(members.getFirst(), "n1", new Speaker.Patience(1_000_000, 200_000_000), 1, now);
    SortedSet<String> links = new TreeSet<>(Set.of("eth0"));
    Eligibility all = Eligibility.alike(null, links);
    List<ServicePlan> services =
        IntStream.range(0, ips)
            .mapToObj(
                i ->
                    new ServicePlan(
                        "shop/web-" + i,
                        new TreeSet<>(Set.of(ip(i))),
                        null,
                        all,
                        false,
                        Collections.emptySortedMap()))
            .toList();
    ViewId view = new ViewId(members.getFirst(), 1);
    var policy =
        new LinkPolicy(
            "n1",
            InetAddress.ofLiteral("192.0.2.1"),
            new LinkPolicy.BindLink(),
            List.of(),
            Set.of(),
            /* reservesHostAddresses= */ true);
    var plan = new Plan(new TreeSet<>(nodes), services);
    var change =
        new Event.PlanChanged(
            plan,
            policy,
            /* asked= */ false,
            /* fromFile= */ false,
            PlacementRules.NONE,
            Map.of(),
            BgpPlan.NONE,
            Map.of(),
            HashOrders.NONE,
            ServiceProbePlan.NONE,
            FeatureValues.NONE);
    core.step(change, now, now);
    core.step(new Event.LinksConfigured(), now, now);
    if (up > 0) {
      core.step(
          new Event.ViewInstalled(new View(view, members.subList(0, up), List.of())), now, now);
    }
    var described =
        PeerMessage.Described.ofThisRelease(
            1, view, new Description(true, false, links), true, new TreeSet<>());
    members.stream()
        .skip(1)
        .forEach(member -> core.step(new Event.MessageReceived(member, described), now, now));
    for (int i = 0; i < 4; i++) {
      now += 2_000_000_000L;
      core.step(new Event.TimePassed(), now, now);
    }
    nodes.forEach(node -> report(node, Map.of()));
  }

  public static ServiceIp ip(int index) {
    return ServiceIp.of("10.1." + index / 250 + "." + (index % 250 + 1));
  }

  /** Returns routes for the IPs from {@code first}, which have no election. */
  public static RoutedIps routes(int first, int count) {
    List<BgpStatus.Route> routes = new ArrayList<>();
    for (int i = first; i < first + count; i++) {
      var service =
          new RoutedService(
              "far-" + i, new TreeSet<>(Set.of(ip(i))), List.of(), false, false, false, "");
      routes.add(new BgpStatus.Route(service, ip(i), ""));
    }
    return new RoutedIps(routes);
  }

  /** Takes a report through JSON, so {@code fields} may be a map with only some of them. */
  public void report(String node, Object fields) {
    try {
      reports.put(
          node, new PeerReport(Json.read(Json.bytes(fields), NodeReport.Stamped.class), now, 0L));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Lets time pass, in which no report arrives. */
  void waitMillis(long millis) {
    now += millis * 1_000_000;
  }

  public ElectionSnapshot election() {
    return core.snapshot(Long.MAX_VALUE, now).get();
  }

  ClusterState state() {
    var membership = Json.empty(GroupStatus.class);
    ElectionSnapshot real = election();
    return assembler.assemble(
        new ElectionSnapshot(
            real.status(),
            real.outcome(),
            real.facts(),
            real.expected(),
            real.reporters(),
            graces,
            Map.of(),
            FeatureValues.NONE),
        membership,
        drains,
        own,
        reports,
        routes,
        List.of(),
        Instant.EPOCH);
  }

  public ClusterStatus cluster() {
    return ClusterStatus.of(state(), /* awaitsHistory= */ false, 0);
  }

  public IpPage ips() {
    return ips("", "", "", false);
  }

  IpPage ips(String text, String service, String node, boolean problem) {
    return IpPage.of(
        state(), 0, IpPage.LIMIT_DEFAULT, new IpPage.Filter(text, service, node, problem));
  }

  public Forecast simulate(String... down) {
    return simulate(false, down);
  }

  public Forecast simulate(boolean drain, String... down) {
    return Simulation.of(state(), new TreeSet<>(List.of(down)), drain, Simulation.LIMIT_DEFAULT);
  }
}
