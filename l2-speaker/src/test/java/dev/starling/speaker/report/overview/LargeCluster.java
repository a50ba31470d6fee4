package dev.starling.speaker.report.overview;

import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.MembershipStatus;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.speaker.core.Description;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.PeerMessage;
import dev.starling.speaker.core.Plan;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.core.Speaker;
import dev.starling.speaker.core.bgp.BgpStatus;
import dev.starling.speaker.core.bgp.plan.RoutedService;
import dev.starling.speaker.core.explain.ElectionSnapshot;
import dev.starling.speaker.core.restart.Grace;
import dev.starling.speaker.http.Query;
import dev.starling.speaker.report.overview.peers.PeerReport;
import dev.starling.speaker.status.json.JsonObject;
import dev.starling.speaker.status.json.JsonTree;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The overview of a real core whose members have all described themselves. */
public final class LargeCluster {
  final List<String> nodes;
  final Map<String, PeerReport> reports = new HashMap<>();
  final ClusterAssembler assembler = new ClusterAssembler();
  RouteTable routes = new RouteTable(List.of());
  List<Grace> graces = List.of();
  private final Speaker core;
  private long now = 1;

  LargeCluster(int size, int ips) {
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
    core.step(new Event.Configured(new Plan(new TreeSet<>(nodes), services), false), now);
    if (up > 0) {
      core.step(new Event.ViewInstalled(new View(view, members.subList(0, up), List.of())), now);
    }
    var described =
        new PeerMessage.Described(
            1, view, new Description(true, false, links), true, new TreeSet<>());
    members.stream()
        .skip(1)
        .forEach(member -> core.step(new Event.MessageReceived(member, described), now));
    for (int i = 0; i < 4; i++) {
      now += 2_000_000_000L;
      core.step(new Event.TimePassed(), now);
    }
    nodes.forEach(node -> report(node, new JsonObject()));
  }

  static ServiceIp ip(int index) {
    return ServiceIp.of("10.1." + index / 250 + "." + (index % 250 + 1));
  }

  /** Returns routes for the IPs from {@code first}, which have no election. */
  static RouteTable routes(int first, int count) {
    List<BgpStatus.Route> routes = new ArrayList<>();
    for (int i = first; i < first + count; i++) {
      var service =
          new RoutedService(
              "far-" + i, new TreeSet<>(Set.of(ip(i))), List.of(), false, false, false, "");
      routes.add(new BgpStatus.Route(service, ip(i), ""));
    }
    return new RouteTable(routes);
  }

  void report(String node, JsonObject fields) {
    reports.put(node, new PeerReport(NodeReporter.read(fields), now, 0L));
  }

  public ElectionSnapshot election() {
    return core.snapshot(Long.MAX_VALUE, now).get();
  }

  ClusterState state() {
    var membership =
        new MembershipStatus(
            "test",
            "",
            false,
            List.of(),
            List.of(),
            new MembershipStatus.Counts(0, 0, 0, 0, 0, 0, 0, 0),
            new TreeMap<>());
    ElectionSnapshot real = election();
    return assembler.assemble(
        new ElectionSnapshot(
            real.status(), real.outcome(), real.facts(), real.expected(), real.reporters(), graces),
        membership,
        reports,
        routes,
        List.of(),
        Instant.EPOCH);
  }

  JsonTree cluster() {
    return NodeReporter.read(ClusterJson.of(state()));
  }

  JsonTree ips(String query) {
    return NodeReporter.read(IpPage.of(state(), Query.of(query)));
  }

  JsonTree simulate(String query) {
    return NodeReporter.read(Simulation.of(state(), Query.of(query)));
  }
}
