package dev.starling.core;

import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.membership.View;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The node a owns a service with {@code address: link} and a card for each IP. */
class SpeakerCardsTest {
  private static final ServiceIp INNER = Cast.ipOf("a", "b");
  private static final ServiceIp OUTER = ServiceIp.of("198.51.100.2");
  private static final ServiceIp INNER_WITNESS = ServiceIp.of("192.0.2.254");
  private static final ServiceIp OUTER_WITNESS = ServiceIp.of("198.51.100.254");
  private static final ServiceIp NEIGHBOUR = ServiceIp.of("192.0.2.77");
  private static final Event PEERS_CLAIM =
      new Event.ForeignClaim(OUTER, "eth1", Cast.MEMBERS_MAC, true);
  private static final int PATIENCE_MILLIS = 10_000;
  private static final View PAIR = Cast.view(1, "a", "b");
  private static final SortedSet<String> CARDS = setOf("eth0", "eth1");

  private final Hand hand = new Hand(0);
  private final Set<ServiceIp> onCards = new HashSet<>();
  private int announcements;

  /** The one other machine that answers on each card. */
  private Map<String, ServiceIp> answering = Map.of();

  private boolean peerServes;

  SpeakerCardsTest() {
    var service =
        new ServicePlan(
            "web",
            new TreeSet<>(Set.of(INNER, OUTER)),
            INNER,
            Eligibility.alike(null, CARDS),
            false,
            new TreeMap<>());
    var policy =
        new LinkPolicy(
            "a",
            InetAddress.ofLiteral("192.0.2.1"),
            new LinkPolicy.BindLink(),
            List.of(),
            Set.of(),
            false,
            Map.of(INNER, setOf("eth0"), OUTER, setOf("eth1")),
            Map.of(INNER, 16, OUTER, 24),
            Map.of(),
            Set.of(),
            Set.of());
    step(
        new Event.PlanChanged(
            Cast.plan(setOf("a", "b"), service),
            policy,
            /* asked= */ true,
            /* fromFile= */ true,
            new PlacementRules(
                Preference.NONE,
                new TreeMap<>(
                    Map.of("web", new ServiceRule(Preference.NONE, INNER, ServiceHealth.HEALTHY)))),
            Map.of("web", AddressMode.LINK),
            BgpPlan.NONE,
            Map.of(),
            HashOrders.NONE,
            ServiceProbePlan.NONE,
            FeatureValues.NONE));
    step(new Event.LinksConfigured());
    CARDS.forEach(card -> step(new Event.LinkSeen(Cast.link(card, true, false))));
    step(new Event.ViewInstalled(PAIR));
    hand.describe(Cast.member("b"), PAIR, new Description(true, false, CARDS));
    hand.confirmAll();
    run(4_500);
  }

  @Test
  void eachIpIsServedOnItsCard() {
    assertThat(hand.answers).isEqualTo(Map.of("eth0", Set.of(INNER), "eth1", Set.of(OUTER)));
    assertThat(hand.status().ips())
        .map(ip -> List.copyOf(ip.links()))
        .containsExactly(List.of("eth0"), List.of("eth1"));
    assertThat(onCards).containsOnly(INNER, OUTER);
  }

  @Test
  void announcementsOutlastThePreviousOwnersAddress() {
    run(2_000);
    announcements = 0;
    run(4_000);
    assertThat(announcements).isPositive();
    announcements = 0;
    run(5_000);
    assertThat(announcements).isZero();
  }

  @Test
  void nodesThatLackDifferentCardsDoNotSplitTheService() {
    step(new Event.LinkSeen(Cast.link("eth1", false, false)));
    assertThat(hand.status().ips()).allMatch(ip -> "b".equals(ip.owner()));
    assertThat(onCards).isEmpty();
    var lost = new TreeSet<>(Set.of(new Subnet(INNER, 32)));
    hand.describe(Cast.member("b"), PAIR, new Description(true, false, setOf("eth1"), lost));
    assertThat(hand.status().ips()).allMatch(ip -> "a".equals(ip.owner()));
  }

  @Test
  void withoutAQuorumALostCardSilencesTheServiceUntilItReturns() {
    step(new Event.ViewInstalled(Cast.view(2, "a")));
    run(3_000);
    step(new Event.LinkSeen(Cast.link("eth0", false, false)));
    assertThat(onCards).isEmpty();
    assertThat(hand.status().ips()).allMatch(ip -> ip.silence() == Silence.CARD_LOST);
    step(new Event.LinkSeen(Cast.link("eth0", true, false)));
    run(3_000);
    assertThat(onCards).containsOnly(INNER, OUTER);
  }

  @Test
  void aLoneOwnerWhoseWitnessesBothAnswerKeepsItsAddresses() {
    loseThePeer(Map.of("eth0", INNER_WITNESS, "eth1", OUTER_WITNESS));
    assertThat(millisUntil(() -> onCards.size() < 2)).isEqualTo(PATIENCE_MILLIS);
  }

  @Test
  void theOuterWitnessDoesNotVouchForTheCardOfTheHeartbeats() {
    loseThePeer(Map.of("eth1", OUTER_WITNESS));
    assertThat(millisUntil(onCards::isEmpty)).isLessThan(2_000);
    assertThat(millisUntil(() -> !onCards.isEmpty())).isEqualTo(PATIENCE_MILLIS);
  }

  /** The neighbour may be a guest behind a dead port, while the peer reaches both segments. */
  @Test
  void aLoneOwnerThatHearsOnlyANeighbourOnOneCardLetsThePeerGoFirst() {
    loseThePeer(Map.of("eth0", NEIGHBOUR, "eth1", OUTER_WITNESS));
    assertThat(millisUntil(onCards::isEmpty)).isLessThan(2_000);
    int gapMillis = millisUntil(() -> !onCards.isEmpty());

    assertThat(gapMillis).as("the peer's two rounds of probes fit in").isBetween(1_000, 2_000);
    for (int second = 0; second < 10; second++) {
      run(1_000);
      assertThat(onCards).containsOnly(INNER, OUTER);
    }
  }

  @Test
  void itStaysSilentIfThePeerHasTakenTheService() {
    loseThePeer(Map.of("eth0", NEIGHBOUR, "eth1", OUTER_WITNESS));
    var _ = millisUntil(onCards::isEmpty);
    peerServes = true;
    step(PEERS_CLAIM);
    assertThat(millisUntil(() -> !onCards.isEmpty())).isEqualTo(PATIENCE_MILLIS);
  }

  @Test
  void anAbsentCardOfOneIpIsReported() {
    step(
        new Event.LinkSeen(
            new LinkState(
                "eth1", false, false, false, false, null, 0, false, 0, false, List.of())));
    assertThat(hand.speaker.diagnosis().problems())
        .anyMatch(problem -> problem.message().contains("no interface eth1"));
  }

  @Test
  void theCardOfAnotherIpDoesNotMakeUpForAFailedCheck() {
    step(new Event.LinkAddressed("eth0", List.of(), List.of()));
    step(
        new Event.LinkAddressed(
            "eth1", List.of(new LinkAddress(ServiceIp.of("203.0.113.1"), 24)), List.of()));
    assertThat(hand.status().ips()).allMatch(ip -> "a".equals(ip.owner()));
    step(new Event.LinkAddressed("eth1", List.of(), List.of()));
    run(1_000);
    assertThat(hand.status().ips()).allMatch(ip -> "b".equals(ip.owner()));
  }

  private void loseThePeer(Map<String, ServiceIp> remaining) {
    CARDS.forEach(card -> step(new Event.LinkSeen(Cast.link(card, true, true))));
    step(
        new Event.LinkAddressed(
            "eth0",
            List.of(new LinkAddress(ServiceIp.of("192.0.2.1"), 24)),
            List.of(INNER_WITNESS)));
    step(
        new Event.LinkAddressed(
            "eth1",
            List.of(new LinkAddress(ServiceIp.of("198.51.100.1"), 24)),
            List.of(OUTER_WITNESS)));
    answering = Map.of("eth0", INNER_WITNESS, "eth1", OUTER_WITNESS);
    run(3_000);
    assertThat(onCards).containsOnly(INNER, OUTER);
    answering = remaining;
    step(new Event.ViewInstalled(Cast.view(2, "a")));
  }

  private int millisUntil(BooleanSupplier reached) {
    int millis = 0;
    for (; millis < PATIENCE_MILLIS && !reached.getAsBoolean(); millis += 10) {
      run(10);
    }
    return millis;
  }

  private void run(int millis) {
    for (int passed = 0; passed < millis; passed += 10) {
      hand.nowNanos += 10 * Cast.MILLI_NANOS;
      step(new Event.TimePassed());
    }
  }

  private void step(Event event) {
    hand.step(event);
    announcements += hand.effects(Effect.Announce.class).size();
    for (Effect.SetAddresses request : hand.effects(Effect.SetAddresses.class)) {
      onCards.retainAll(request.fading());
      onCards.addAll(request.wanted());
    }
    hand.last.forEach(this::reply);
  }

  private void reply(Effect effect) {
    switch (effect) {
      case Effect.AskWitness(String card)
          when answering.containsKey(card) && !NEIGHBOUR.equals(answering.get(card)) -> {
        step(new Event.WitnessHeard(card));
        answer(card);
      }
      case Effect.ProbeLink(String card, ServiceIp target, _)
          when target.equals(answering.get(card)) ->
          answer(card);
      case Effect.ProbeNeighbours(String card) when NEIGHBOUR.equals(answering.get(card)) ->
          answer(card);
      case Effect.Ask(_, List<ServiceIp> ips) when peerServes && ips.contains(OUTER) ->
          step(PEERS_CLAIM);
      default -> {}
    }
  }

  private void answer(String card) {
    step(
        new Event.ProbeAnswered(
            card, Objects.requireNonNull(answering.get(card)), new MacAddress(0x0200_0000_0009L)));
  }
}
