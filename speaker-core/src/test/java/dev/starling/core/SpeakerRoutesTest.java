package dev.starling.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.announce.l2.LinkPlan;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Community;
import dev.starling.frr.model.Export;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.membership.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The routes and the static BFD state that a single speaker asks of FRR. */
class SpeakerRoutesTest {
  private static final ServiceIp ONE = ServiceIp.of("198.51.100.1");
  private static final ServiceIp TWO = ServiceIp.of("198.51.100.2");
  private static final Plan NO_OWNERS = new Plan(Cast.setOf("a"), List.of());

  private final Hand hand = new Hand(0);
  private final SortedMap<String, ServiceRule> checked = new TreeMap<>();
  private Plan plan = NO_OWNERS;
  private Duration delay = Duration.ZERO;
  private Effect.SetRoutes last = new Effect.SetRoutes(Routing.NONE, BgpStatus.NONE);

  private static RoutedService service(String name, ServiceIp ip, Advertisement... by) {
    return new RoutedService(
        name, new TreeSet<>(Set.of(ip)), List.of(by), by.length == 0, false, false, "");
  }

  private void step(Event event) {
    hand.step(event);
    hand.effects(Effect.SetRoutes.class).forEach(request -> last = request);
  }

  private void pass(long millis) {
    hand.nowNanos += millis * Cast.MILLI_NANOS;
    step(new Event.TimePassed());
  }

  private void configure(RoutedService... services) {
    var bfd =
        new StaticBfdPeer(
            new PeerAddress.Ip(ServiceIp.of("10.0.0.1")), null, false, BfdProfile.DEFAULT);
    var router = new Router(65001, ServiceIp.of("10.0.0.2"), 0, List.of(), List.of(bfd));
    var bgp =
        new BgpPlan(new Peering(router, List.of(), List.of()), List.of(services), false, delay);
    step(
        new Event.PlanChanged(
            plan,
            Cast.linkPolicy("a"),
            /* asked= */ true,
            /* fromFile= */ true,
            new PlacementRules(Preference.NONE, checked),
            Map.of(),
            bgp,
            Map.of(),
            HashOrders.NONE,
            ServiceProbePlan.NONE,
            FeatureValues.NONE));
  }

  private void start(RoutedService... services) {
    configure(services);
    step(new Event.ViewInstalled(Cast.view(1, "a")));
  }

  private void check(String... names) {
    Stream.of(names)
        .forEach(
            name ->
                checked.put(name, new ServiceRule(Preference.NONE, null, ServiceHealth.EXCLUDED)));
  }

  private List<String> prefixes() {
    return last.routing().routes().keySet().stream().map(Subnet::toString).toList();
  }

  private List<String> reasons() {
    return last.status().routes().stream().map(BgpStatus.Route::withheld).toList();
  }

  @Test
  void aSpeakerThatHasNotJoinedAsksForNothing() {
    configure(service("web", ONE, Advertisement.PLAIN));
    pass(5_000);
    assertThat(last.routing()).isEqualTo(Routing.NONE);
    step(new Event.ViewInstalled(Cast.view(1, "a")));
    assertThat(prefixes()).containsExactly("198.51.100.1/32");
  }

  @Test
  void anUnchangedPlanCausesNoRequestAndNoDeadline() {
    start(service("web", ONE, Advertisement.PLAIN));
    hand.runMillis(5_000);
    configure(service("web", ONE, Advertisement.PLAIN));
    assertThat(hand.effects(Effect.SetRoutes.class)).isEmpty();
    assertThat(hand.speaker.nextDeadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @Test
  void anAggregateStaysWhileOneOfItsIpsIsAnnounced() {
    var tagged = new Export(Cast.setOf("tor"), new TreeSet<>(Set.of(Community.parse("1:2"))), 7L);
    check("one", "two");
    start(
        service("one", ONE, new Advertisement(24, 64, tagged)),
        service("two", TWO, Advertisement.PLAIN, new Advertisement(24, 64, Export.PLAIN)));
    assertThat(reasons()).containsExactly("unhealthy", "unhealthy");

    step(new Event.HealthChanged("one", ServiceHealth.HEALTHY, ServiceHealth.FULL_WEIGHT, 0, 0));
    step(new Event.HealthChanged("two", ServiceHealth.HEALTHY, ServiceHealth.FULL_WEIGHT, 0, 0));
    assertThat(last.routing().routes())
        .isEqualTo(
            Map.of(
                new Subnet(ONE, 24),
                Set.of(tagged, Export.PLAIN),
                new Subnet(TWO, 32),
                Set.of(Export.PLAIN)));

    step(new Event.HealthChanged("two", ServiceHealth.EXCLUDED, ServiceHealth.FULL_WEIGHT, 0, 0));
    assertThat(last.routing().routes()).isEqualTo(Map.of(new Subnet(ONE, 24), Set.of(tagged)));
  }

  @Test
  void neitherANewCheckNorANewNameWithdrawsARoute() {
    start(service("web", ONE, Advertisement.PLAIN));
    check("web");
    configure(service("web", ONE, Advertisement.PLAIN));
    assertThat(reasons()).containsExactly("");
    check("www");
    configure(service("www", ONE, Advertisement.PLAIN));
    assertThat(reasons()).containsExactly("");
  }

  @Test
  void theDelayStartsAgainAfterEachFailureAndSparesAnnouncedIps() {
    check("web");
    start(service("old", TWO, Advertisement.PLAIN));
    delay = Duration.ofSeconds(3);
    configure(service("old", TWO, Advertisement.PLAIN), service("web", ONE, Advertisement.PLAIN));
    step(new Event.HealthChanged("web", ServiceHealth.HEALTHY, ServiceHealth.FULL_WEIGHT, 0, 0));
    pass(2_000);
    assertThat(reasons()).containsExactly("", "delayed");
    step(new Event.HealthChanged("web", ServiceHealth.EXCLUDED, ServiceHealth.FULL_WEIGHT, 0, 0));
    step(new Event.HealthChanged("web", ServiceHealth.HEALTHY, ServiceHealth.FULL_WEIGHT, 0, 0));
    pass(2_999);
    assertThat(reasons()).containsExactly("", "delayed");
    assertThat(hand.speaker.nextDeadlineNanos()).isEqualTo(hand.nowNanos + Cast.MILLI_NANOS);
    pass(1);
    assertThat(reasons()).containsExactly("", "");
  }

  @Test
  void anAddressOfTheHostAndAnIneligibleServiceAreWithheld() {
    start(
        service("web", ONE, Advertisement.PLAIN),
        new RoutedService(
            "far",
            new TreeSet<>(Set.of(TWO)),
            List.of(Advertisement.PLAIN),
            true,
            false,
            false,
            "nodeNotListed"));
    step(new Event.AddressesReserved(new TreeMap<>(Map.of(ONE, Silence.IP_OF_GATEWAY))));
    assertThat(reasons()).containsExactly("reserved", "nodeNotListed");
    assertThat(prefixes()).isEmpty();
    assertThat(last.routing().serving()).isTrue();
  }

  @Test
  void staticBfdIsUpOnlyWhileEveryStaticServiceIsServed() {
    check("one");
    start(service("one", ONE), service("two", TWO));
    assertThat(last.routing().serving()).isFalse();
    assertThat(reasons()).containsExactly("unhealthy", "staticBfdDown");
    step(new Event.HealthChanged("one", ServiceHealth.HEALTHY, ServiceHealth.FULL_WEIGHT, 0, 0));
    assertThat(last.routing().serving()).isTrue();
    assertThat(prefixes()).isEmpty();
    step(new Event.DrainRequested());
    assertThat(last.routing().serving()).isFalse();
  }

  @Test
  void staticBfdWithoutAServiceFollowsTheDrain() {
    start();
    assertThat(last.routing().serving()).isTrue();
    plan = new Plan(Cast.setOf("a"), List.of(), "cordoned");
    configure();
    assertThat(last.routing().serving()).isFalse();
  }

  @Test
  void theOwnerOfAStaticRouteNeedsNoLinkButItsLease() {
    SortedSet<ServiceIp> ips = new TreeSet<>(Set.of(ONE));
    plan =
        new Plan(
            Cast.setOf("a"),
            List.of(ServicePlan.alike("db", ips, Cast.setOf(ServicePlan.ROUTED), null, false)));
    start(new RoutedService("db", ips, List.of(), true, true, false, ""));
    assertThat(last.routing().serving()).isTrue();
    assertThat(hand.status().ips()).singleElement().matches(ip -> ip.owned() && ip.answering());
    assertThat(new LinkPlan(plan, Cast.linkPolicy("a")).addressesByLink(Cast.setOf())).isEmpty();
    step(new Event.LeaseChanged(false));
    assertThat(last.routing().serving()).isTrue();
    pass(2_500);
    assertThat(reasons()).containsExactly("noLease");
    assertThat(last.routing().serving()).isFalse();
  }

  @Test
  void aReplacedSpeakerWithdrawsEverything() {
    start(service("web", ONE, Advertisement.PLAIN));
    step(
        new Event.ViewInstalled(
            Cast.viewOf(2, List.of(Cast.member("a"), MemberId.of("a", 8L << 32)), List.of())));
    assertThat(reasons()).containsExactly("replaced");
    assertThat(last.routing().serving()).isFalse();
  }

  @Test
  void theLogCountsServicesWithAndWithoutAnOwnerOnce() {
    plan = new Plan(Cast.setOf("a"), List.of(Cast.service(false, ONE)));
    configure(service("both", ONE, Advertisement.PLAIN), service("web", TWO, Advertisement.PLAIN));
    assertThat(hand.notes(Note.ConfigurationApplied.class))
        .containsExactly(new Note.ConfigurationApplied(2, 2, Cast.setOf("a")));
  }
}
