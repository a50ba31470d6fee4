package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Plan;
import dev.starling.core.Event;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.connections.requests.Hop;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.footprint.Footprint;
import dev.starling.speaker.app.SpeakerFeatures;
import dev.starling.speaker.connections.kernel.KernelWorker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/** A node with a real {@link KernelWorker}, for which the test plays the core. */
final class KernelHost {
  static final Duration LIMIT = Duration.ofSeconds(20);
  static final ServiceIp IPV4 = ServiceIp.of("192.0.2.100");
  static final ServiceIp IPV6 = ServiceIp.of("2001:db8::100");
  static final Set<ServiceIp> IPS = Set.of(IPV4, IPV6);

  final String node;
  final Namespace namespace;
  final KernelWorker worker;
  private final List<KernelReport> reports = new CopyOnWriteArrayList<>();
  private long requests;

  KernelHost(String node, Namespace namespace, boolean kubernetes) {
    this.node = node;
    this.namespace = namespace;
    var host = new KernelWorker.Host(node, "lab", address(false).address(), kubernetes, List::of);
    worker =
        new KernelWorker(
            host,
            event -> reports.add(((Event.KernelReported) event).report()),
            SpeakerFeatures::extendForwarding);
  }

  static ConditionFactory soon() {
    return await().pollInterval(Duration.ofMillis(10)).atMost(LIMIT);
  }

  ServiceIp address(boolean ipv6) {
    return ServiceIp.of(ipv6 ? Plan.ipv6Of(node) : Plan.ipv4Of(node));
  }

  /** The threads start in the namespace of the first plan. */
  void plan(Set<ServiceIp> ips) {
    plan(ips, AddressMode.NONE);
  }

  void plan(Set<ServiceIp> ips, AddressMode address) {
    var rule = ConnectionRule.of("web", LIMIT).withReset(true);
    var plan =
        new Event.PlanChanged(
            new dev.starling.core.Plan(new TreeSet<>(Set.of(node)), List.of()),
            new LinkPolicy(
                node,
                address(false).address(),
                new LinkPolicy.BindLink(),
                List.of(),
                Set.of(),
                false),
            /* asked= */ true,
            /* fromFile= */ true,
            PlacementRules.NONE,
            Map.of("web", address),
            BgpPlan.NONE,
            ips.stream().collect(Collectors.toMap(ip -> ip, _ -> rule)),
            HashOrders.NONE,
            ServiceProbePlan.NONE,
            FeatureValues.NONE);
    namespace.call(Executors.callable(() -> worker.plan(plan), true));
  }

  KernelReport.Support support() {
    return soon().until(() -> all(KernelReport.Support.class), it -> !it.isEmpty()).getLast();
  }

  <T> List<T> all(Class<T> type) {
    return reports.stream().filter(type::isInstance).map(type::cast).toList();
  }

  Map<Hop, Set<ServiceIp>> hops(int size, @Nullable KernelHost next, @Nullable KernelHost tail) {
    return hops(size, next, tail, tail);
  }

  Map<Hop, Set<ServiceIp>> hops(
      int size, @Nullable KernelHost next, @Nullable KernelHost tail, @Nullable KernelHost onward) {
    String link = support().cards().firstKey();
    return IPS.stream()
        .collect(
            Collectors.toMap(
                ip ->
                    new Hop(
                        link,
                        size,
                        next == null ? null : next.address(ip.isIpv6()),
                        tail == null ? null : tail.address(ip.isIpv6()),
                        onward == null ? null : onward.address(ip.isIpv6()),
                        /* wide= */ false,
                        /* drops= */ false),
                Set::of));
  }

  void request(Map<Hop, Set<ServiceIp>> rules, int seconds) {
    worker.ask(new KernelRequest.Forward(++requests, rules, seconds));
  }

  void forward(Map<Hop, Set<ServiceIp>> rules) {
    request(rules, 600);
    expect(new KernelReport.Applied(requests));
  }

  void expect(KernelReport report) {
    soon().untilAsserted(() -> assertThat(reports).contains(report));
  }

  String run(String... command) {
    return Command.run(namespace.command(List.of(command)));
  }

  String ruleset() {
    return run("nft", "list ruleset");
  }

  /** Ends the worker as a speaker's stop does; the {@code last} speaker leaves nothing. */
  void stop(boolean last) throws InterruptedException {
    worker.close(System.nanoTime());
    namespace.call(
        () -> {
          Footprint.remove(
              Footprint.without(last ? Set.of() : worker.needs()), "lab", Set.of(), _ -> {});
          return true;
        });
  }

  /** Removes one kind of change as {@code cleanup} does, and returns what that prints. */
  List<String> remove(Footprint kind) {
    return namespace.call(
        () -> {
          List<String> lines = new ArrayList<>();
          Footprint.remove(List.of(kind), null, Set.of(), lines::add);
          return lines;
        });
  }
}
