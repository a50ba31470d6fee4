package dev.starling.chaos.links;

import static dev.starling.chaos.links.KernelHost.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.core.Effect.SetAddresses;
import dev.starling.core.Event;
import dev.starling.core.announce.serviceroute.RouteWish;
import dev.starling.core.announce.serviceroute.ServiceRoutePlan;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.plan.FilePlan;
import dev.starling.speaker.announce.address.AddressWorker;
import dev.starling.speaker.app.SpeakerFeatures;
import dev.starling.status.serviceroute.ServiceRouteFields;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The routes of a service in a real kernel. The test plays the core. */
@Tag("links")
@Tag("light")
class ServiceRoutesIT {
  private static final int LONG_SECONDS = 200;
  private static final String ROUTES =
      """
      {to: default, via: 10.7.0.254, source: 10.7.0.80},
        {to: default, via: "fd07::fe", source: "fd07::80"},
        {to: 10.8.0.0/16, via: 10.99.0.1, interface: r0, onLink: true, metric: 7},
        {to: 10.7.0.0/24, interface: r0, source: 10.7.0.80, table: 1000}""";

  private final Lab lab = new Lab(LabSetup.of(2, Needs.lab()));
  private final Namespace host = lab.network().node("n1");
  private final AtomicLong confirmed = new AtomicLong();
  private SpeakerSettings config = settings(ROUTES);
  private AddressWorker worker;
  private String ownRoutes;
  private long requests;

  @BeforeEach
  void start() {
    host.ip(
        """
        link add r0 up type veth peer name r1
        link set r1 up
        address add 10.7.0.1/24 dev r0
        address add fd07::1/64 dev r0 nodad
        route replace default via 10.7.0.254
        route replace ::/0 via fd07::fe
        """);
    ownRoutes = defaults();
    startWorker();
  }

  @AfterEach
  void stop() throws InterruptedException {
    worker.close(System.nanoTime());
    lab.close();
  }

  @Test
  void theRoutesPrecedeTheHostsOwnAndLeaveThemInPlace() throws InterruptedException {
    request(true, LONG_SECONDS);
    assertThat(routes()).hasSize(5);
    host.ip("route del default\nroute add default via 10.7.0.254\n");
    assertThat(ip("route get 203.0.113.1")).contains("src 10.7.0.80");
    assertThat(ip("route get 2001:db8:9::1")).contains("src fd07::80");
    request(false, LONG_SECONDS);
    soon().until(this::routes, List::isEmpty);
    assertThat(defaults()).isEqualTo(ownRoutes);

    request(true, LONG_SECONDS);
    worker.close(System.nanoTime());
    assertThat(routes()).isEmpty();
    assertThat(defaults()).isEqualTo(ownRoutes);
  }

  @Test
  void aDefaultRouteNeverPrecedesATunnel() {
    request(true, LONG_SECONDS);
    // What wg-quick adds.
    host.ip(
        """
        route add default dev r1 table 51820
        rule add not fwmark 51820 table 51820
        rule add table main suppress_prefixlength 0
        """);
    soon().untilAsserted(() -> assertThat(ip("route get 203.0.113.1")).contains("dev r1"));
    request(true, LONG_SECONDS);
    assertThat(ip("route get 203.0.113.1 mark 51820")).contains("src 10.7.0.80");
    host.ip("rule del table 51820\nrule del table main suppress_prefixlength 0\n");
    request(true, LONG_SECONDS);
    assertThat(routes()).hasSize(5);
    assertThat(defaults()).doesNotContain("src 10.7.0.80");
  }

  @Test
  void aRouteReturnsAfterADeletionAndALinkFlap() {
    request(true, LONG_SECONDS);
    host.ip("route flush table all proto 146\nlink set r0 down\n");
    request(true, LONG_SECONDS);
    assertThat(problems()).contains("table 1000", "the interface is down");
    host.ip("link set r0 up\naddress replace fd07::1/64 dev r0 nodad\n");
    request(true, LONG_SECONDS);
    assertThat(routes()).hasSize(5);
    assertThat(problems()).isEmpty();

    // IPv6 keeps the route of a deleted address, without its source.
    host.ip("address del fd07::80/128 dev lo\n");
    request(true, LONG_SECONDS);
    assertThat(ip("route get 2001:db8:9::1")).contains("src fd07::80");
  }

  @Test
  void aRefusedRouteIsAProblemWithItsCause() {
    config =
        settings(
            """
            {to: default, via: "fd07::fd", metric: 1024}, {to: 10.8.0.1, via: 10.99.0.1},
              {to: 10.8.0.2, interface: absent0}, {to: 10.8.0.3, interface: r0}""");
    request(true, LONG_SECONDS);
    assertThat(problems())
        .contains("the same destination and metric", "is in no subnet", "no interface absent0");
    assertThat(((ServiceRouteFields) worker.statusFields().getFirst()).serviceRoutes())
        .extracting(route -> route.state())
        .containsExactly("failed", "failed", "failed", "installed");
    assertThat(defaults()).isEqualTo(ownRoutes);
  }

  @Test
  void aCommandWaitsForRoutesWhoseAddressIsWithheld() {
    long began = System.nanoTime();
    request("web", List.of(), LONG_SECONDS);
    assertThat(problems()).isEmpty();
    worker.awaitFollowers();
    assertThat(System.nanoTime() - began).as("the whole limit").isGreaterThan(1_000_000_000L);
    request(true, LONG_SECONDS);
    assertThat(routes()).hasSize(5);
  }

  @Test
  void theRoutesOfASilentCoreExpire() {
    request(true, 2);
    assertThat(routes()).hasSize(5);
    soon().until(this::routes, List::isEmpty);
    assertThat(defaults()).isEqualTo(ownRoutes);
  }

  @Test
  void aRestartKeepsTheRoutesThatTheNextFileStillHas() throws InterruptedException {
    request(true, 8);
    worker.expectRestart();
    worker.close(System.nanoTime());
    assertThat(routes()).hasSize(5);

    config = settings("{to: default, via: 10.7.0.253, source: 10.7.0.80}");
    startWorker();
    request(true, LONG_SECONDS);
    assertThat(ip("route get 203.0.113.1")).contains("via 10.7.0.253");
    assertThat(soon().until(this::routes, all -> all.size() == 2).getFirst())
        .contains("0.0.0.0/1 via 10.7.0.253");
  }

  @Test
  void aSharedRouteStaysWithEitherServiceAndExpiresWithTheLast() {
    String shared = "{to: 10.8.0.0/16, via: 10.7.0.254}, {to: 'fd08::/64', via: 'fd07::fe'}";
    config =
        settings(shared + "]}, {name: mail, ips: 10.7.0.25, address: owner, routes: [" + shared);

    for (String owned : List.of("web|mail", "web", "mail")) {
      own(owned, LONG_SECONDS);
      // A guard that watches the other service's address would delete the route meanwhile.
      Patience.pause(300);
      assertThat(routes()).hasSize(2);
      assertThat(problems()).isEmpty();
    }
    own("", LONG_SECONDS);
    soon().until(this::routes, List::isEmpty);

    own("mail", 2);
    assertThat(routes()).hasSize(2);
    soon().until(this::routes, List::isEmpty);
  }

  private void startWorker() {
    worker =
        host.call(
            () ->
                new AddressWorker(
                    config, this::take, () -> true, Map::of, SpeakerFeatures::followers));
    worker.begin();
  }

  private void take(Event event) {
    if (event instanceof Event.AddressesSet(long number)) {
      confirmed.set(number);
    }
  }

  private static SpeakerSettings settings(String routes) {
    String text =
        """
        {node: n1, bind: 10.7.0.1, keyFile: key, oneNodeCluster: true, services: [{name: web,
          ips: [10.7.0.80, "fd07::80"], together: true, address: owner, routes: [%s]}]}
        """
            .formatted(routes);
    return Objects.requireNonNull(ConfigFile.read(text, Surroundings.named("n1")).config());
  }

  /** Asks for the addresses, and waits until the worker has dealt with each route. */
  private void request(boolean owner, int seconds) {
    request(owner ? "web" : "", config.services().getFirst().ips(), seconds);
  }

  /** Asks for the addresses and routes of the services whose names match. */
  private void own(String names, int seconds) {
    var owned = config.services().stream().filter(service -> service.name().matches(names));
    request(names, owned.flatMap(service -> service.ips().stream()).toList(), seconds);
  }

  private void request(String owned, List<ServiceIp> addresses, int seconds) {
    var services = new TreeMap<ServiceIp, String>();
    for (ServiceSettings service : config.services()) {
      service.ips().forEach(ip -> services.put(ip, service.name()));
    }
    var routes = ServiceRoutePlan.routesOf(FilePlan.of(config, Peering.NONE));
    var wanted = routes.stream().filter(route -> route.service().matches(owned)).toList();
    var wish = new RouteWish(routes, wanted, List.of());
    long number = ++requests;
    worker.apply(
        new SetAddresses(
            number,
            services,
            new TreeSet<>(addresses),
            new TreeSet<>(),
            seconds,
            Map.of(),
            FeatureValues.NONE.with(wish)));
    soon().until(() -> confirmed.get() == number);
  }

  private String problems() {
    return String.join(
        "\n",
        worker.problems().stream()
            .filter(problem -> problem.cause().startsWith("route_"))
            .map(Problem::message)
            .toList());
  }

  private List<String> routes() {
    return ip("route show table all proto 146")
        .lines()
        .filter(line -> !line.contains("expires -"))
        .toList();
  }

  private String defaults() {
    return ip("-4 route show default proto boot") + ip("-6 route show default proto boot");
  }

  private String ip(String words) {
    return Command.run(host.command(List.of("sh", "-c", "ip " + words)));
  }
}
