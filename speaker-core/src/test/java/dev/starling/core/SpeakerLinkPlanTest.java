package dev.starling.core;

import static dev.starling.core.Cast.ETH0;
import static dev.starling.core.Cast.ipsOf;
import static dev.starling.core.Cast.plan;
import static dev.starling.core.Cast.service;
import static dev.starling.core.Cast.serviceOn;
import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Plans from a plan source: the speaker has its links configured, and respects their addresses. */
class SpeakerLinkPlanTest {
  private static final ServiceIp OLD = ipsOf(2, "a", "b").first();
  private static final ServiceIp NEW = ipsOf(2, "a", "b").last();
  private static final LinkPolicy POLICY = Cast.linkPolicy("a");
  private static final Plan ONE = plan(setOf("a", "b"), service(false, OLD));
  private static final Plan BOTH = plan(setOf("a", "b"), service(false, OLD, NEW));

  private final Hand hand = configured(ONE);

  @Test
  void aNewIpIsClaimedAtOnceAndAnnouncedWhenTheLinksKnowIt() {
    hand.step(change(BOTH));

    assertThat(hand.last.getFirst()).isEqualTo(new Effect.ConfigureLinks(BOTH, POLICY));
    assertThat(hand.notes(Note.Claimed.class))
        .containsExactly(new Note.Claimed(NEW.text(), "web", FlightRecord.Cause.CONFIGURATION, ""));
    assertThat(hand.effects(Effect.Announce.class)).isEmpty();
    assertThat(hand.answered()).containsExactly(OLD);

    hand.step(new Event.LinksConfigured());

    assertThat(hand.answered()).containsExactly(OLD, NEW);
    assertThat(hand.effects(Effect.Announce.class)).containsExactly(Cast.announce(ETH0, NEW));
  }

  @Test
  void aRemovedIpIsReleasedWithoutWaitingForTheLinks() {
    hand.step(change(plan(setOf("a", "b"))));

    assertThat(hand.answered()).isEmpty();
  }

  @Test
  void aFailoverDoesNotWaitForTheLinks() {
    ServiceIp theirs = Cast.ipOf("b", "a");
    Hand standby = configured(plan(setOf("a", "b"), service(false, theirs)));
    standby.step(change(plan(setOf("a", "b"), service(false, theirs, NEW))));

    standby.describe(
        Cast.member("b"), Cast.view(1, "a", "b"), new Description(true, false, setOf()));

    assertThat(standby.effects(Effect.Announce.class)).containsExactly(Cast.announce(ETH0, theirs));
  }

  @Test
  void anIpStaysOnItsOldLinkUntilTheNewOneIsConfigured() {
    hand.step(new Event.LinkSeen(Cast.link("eth1", true, true)));
    hand.confirmAll();

    hand.step(change(plan(setOf("a", "b"), serviceOn(setOf("eth1"), false, OLD))));
    assertThat(hand.answers).containsOnlyKeys(ETH0);

    hand.step(new Event.LinksConfigured());
    assertThat(hand.answers).containsOnlyKeys("eth1");
    assertThat(hand.effects(Effect.Announce.class)).containsExactly(Cast.announce("eth1", OLD));
  }

  @Test
  void onlyTheLatestPlanWaitsBehindTheOneInFlight() {
    hand.step(change(ONE));
    for (Plan next : List.of(plan(setOf("a", "b"), service(true, OLD)), BOTH)) {
      hand.step(change(next));
      assertThat(hand.effects(Effect.ConfigureLinks.class)).isEmpty();
    }

    hand.step(new Event.LinksConfigured());
    assertThat(hand.effects(Effect.ConfigureLinks.class))
        .containsExactly(new Effect.ConfigureLinks(BOTH, POLICY));
    assertThat(hand.answered()).doesNotContain(NEW);

    hand.step(new Event.LinksConfigured());
    assertThat(hand.effects(Effect.ConfigureLinks.class)).isEmpty();
    assertThat(hand.answered()).contains(NEW);
  }

  @Test
  void withoutAQuorumANewIpIsProbedOnlyWhenTheLinksCanHearTheReply() {
    SortedSet<String> five = setOf("a", "b", "c", "d", "e");
    Hand minority = configured(plan(five));

    minority.step(change(plan(five, service(false, NEW))));
    assertThat(minority.effects(Effect.Ask.class)).isEmpty();
    minority.runMillis(500);
    assertThat(ownersOf(minority)).isEmpty();

    minority.step(new Event.LinksConfigured());
    assertThat(minority.effects(Effect.Ask.class))
        .containsExactly(new Effect.Ask(ETH0, List.of(NEW)));
    minority.runMillis(100);
    assertThat(minority.answered()).containsExactly(NEW);
  }

  @Test
  void aReservedIpIsNotClaimedAndHasNoOwner() {
    hand.step(reserve(NEW, Silence.IP_OF_GATEWAY));

    hand.step(change(BOTH));
    assertThat(hand.notes(Note.Claimed.class)).isEmpty();
    hand.step(new Event.LinksConfigured());

    assertThat(hand.answered()).containsExactly(OLD);
    assertThat(ownersOf(hand)).containsOnlyKeys(OLD);
    SpeakerStatus.IpStatus status = hand.status().ips().getLast();
    assertThat(status.owner()).isNull();
    assertThat(status.owned()).isFalse();
    assertThat(status.silence()).isEqualTo(Silence.IP_OF_GATEWAY);
  }

  @Test
  void anOwnedIpIsReleasedWhileItIsReserved() {
    hand.step(reserve(OLD, Silence.IP_OF_LINK));

    assertThat(hand.notes(Note.Released.class))
        .containsExactly(new Note.Released(OLD.text(), "web", "silent", ""));
    assertThat(hand.answered()).isEmpty();

    hand.step(new Event.AddressesReserved(new TreeMap<>()));

    assertThat(hand.effects(Effect.Announce.class)).containsExactly(Cast.announce(ETH0, OLD));
  }

  private static Hand configured(Plan plan) {
    Hand hand = Hand.settled(plan, "a", "b");
    hand.runMillis(5_000);
    return hand;
  }

  private static Event change(Plan plan) {
    return Cast.planChanged(plan, POLICY, false);
  }

  private static Event reserve(ServiceIp ip, Silence why) {
    return new Event.AddressesReserved(new TreeMap<>(Map.of(ip, why)));
  }

  private static SortedMap<ServiceIp, String> ownersOf(Hand hand) {
    return Objects.requireNonNull(hand.speaker.owners()).byIp();
  }
}
