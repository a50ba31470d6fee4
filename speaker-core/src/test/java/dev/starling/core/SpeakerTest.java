package dev.starling.core;

import static dev.starling.core.Cast.ETH0;
import static dev.starling.core.Cast.GOOD;
import static dev.starling.core.Cast.MILLI_NANOS;
import static dev.starling.core.Cast.announce;
import static dev.starling.core.Cast.ipOf;
import static dev.starling.core.Cast.link;
import static dev.starling.core.Cast.member;
import static dev.starling.core.Cast.plan;
import static dev.starling.core.Cast.service;
import static dev.starling.core.Cast.setOf;
import static dev.starling.core.Cast.view;
import static dev.starling.core.Cast.viewOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.arpndp.responder.AnnouncementSchedule;
import dev.starling.arpndp.responder.Announcements;
import dev.starling.core.FlightRecord.Cause;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The speaker on node a, step by step. */
class SpeakerTest {
  private static final ServiceIp OURS = ipOf("a", "b", "c");
  private static final ServiceIp THEIRS = ipOf("b", "a", "c");
  private static final Plan PLAN = plan(setOf("a", "b", "c"), service(false, OURS, THEIRS));
  private static final Plan ON_ETH1 =
      plan(PLAN.expected(), Cast.serviceOn(setOf("eth1"), false, OURS, THEIRS));
  private static final LinkState GONE =
      new LinkState(ETH0, false, false, false, false, null, 0, false, 0, false, List.of());
  private static final String MAC = "02:00:00:00:00:99";

  @Test
  void startClaimsNothingBeforeItHasSettled() {
    var hand = new Hand(-5);
    hand.changePlan(PLAN);
    hand.step(new Event.LinkSeen(link(ETH0, true, true)));
    hand.step(new Event.ViewInstalled(view(1, "a", "b")));
    hand.describeAll(view(1, "a", "b"));
    hand.runMillis(999);
    assertThat(hand.answered()).isEmpty();
    assertThat(hand.status().state()).isEqualTo(SpeakerState.SETTLING);
    assertThat(hand.status().why()).isEqualTo("waiting for the other expected speakers");
    hand.runMillis(1);
    assertThat(hand.answered()).as("b has yet to confirm").isEmpty();
    assertThat(hand.status().why()).isEqualTo("waiting for 1 member to confirm");
    hand.receive(member("b"), new PeerMessage.Applied(hand.told()));
    assertThat(hand.answered()).containsExactly(OURS);
    assertThat(hand.speaker.isSettled()).isTrue();
    assertThat(hand.notes(Note.StateChanged.class))
        .containsExactly(
            new Note.StateChanged(
                SpeakerState.SETTLING, SpeakerState.ACTIVE, "it has a quorum", 1000));
  }

  @Test
  void framesGoBeforeMessagesAndMessagesBeforeWords() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(new Event.Suspected(member("b"), 0, true));
    hand.step(new Event.ViewInstalled(view(2, "a", "c")));
    assertThat(hand.last.get(0)).isInstanceOf(Effect.Publish.class);
    assertThat(hand.last.get(1)).isEqualTo(announce(ETH0, THEIRS));
    assertThat(hand.last.get(2)).isInstanceOf(Effect.Broadcast.class);
    assertThat(hand.last.get(3)).as("of two, one asks").isEqualTo(new Effect.AskWitness(ETH0));
    assertThat(hand.last.subList(4, hand.last.size()))
        .isNotEmpty()
        .allSatisfy(effect -> assertThat(effect).isInstanceOf(Effect.Tell.class));
  }

  @Test
  void lossOfTheLinkReleasesBeforeAnybodyIsTold() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    assertThat(hand.answered()).containsExactly(OURS);
    hand.step(new Event.LinkSeen(link(ETH0, false, true)));
    assertThat(hand.last.get(0)).isEqualTo(new Effect.Publish(new TreeMap<>()));
    assertThat(hand.last.get(1)).isInstanceOf(Effect.Broadcast.class);
    assertThat(hand.notes(Note.Released.class))
        .containsExactly(new Note.Released(OURS.text(), "web", "moved", "b"));
    assertThat(hand.notes(Note.LinkChanged.class))
        .containsExactly(new Note.LinkChanged(ETH0, "down", false));
  }

  @Test
  void aLinkThatTheConfigurationDropsIsForgottenWithoutAWord() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.changePlan(ON_ETH1);
    hand.step(new Event.LinkSeen(GONE));
    assertThat(hand.notes(Note.LinkChanged.class)).isEmpty();
    assertThat(hand.status().links()).isEmpty();
  }

  @Test
  void aLinkThatIsLostIsShownForAsLongAsAServiceNamesIt() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(new Event.LinkSeen(GONE));
    assertThat(hand.notes(Note.LinkChanged.class)).hasSize(1);
    assertThat(hand.status().links()).hasSize(1);
    hand.changePlan(ON_ETH1);
    hand.step(new Event.LinkSeen(GONE));
    assertThat(hand.notes(Note.LinkChanged.class)).isEmpty();
    assertThat(hand.status().links()).isEmpty();
  }

  /** As DHCP and SLAAC give it, again and again. */
  @Test
  void anAddressThatALinkGetsIsNotToldToPeople() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(
        new Event.LinkSeen(
            new LinkState(
                ETH0,
                true,
                true,
                true,
                true,
                "02:00:00:00:00:01",
                2,
                true,
                0,
                true,
                List.of(Cast.LAN))));
    assertThat(hand.notes(Note.LinkChanged.class)).isEmpty();
    assertThat(hand.last)
        .as("but to the others")
        .hasAtLeastOneElementOfType(Effect.Broadcast.class);
  }

  @Test
  void linkThatReturnsWaitsForThePeersButNotForAMissingNode() {
    Hand hand = Hand.settled(PLAN, "a", "b");
    hand.step(new Event.LinkSeen(link(ETH0, false, true)));
    hand.step(new Event.LinkSeen(link(ETH0, true, true)));
    assertThat(hand.answered()).isEmpty();
    hand.confirmAll();
    assertThat(hand.answered()).containsExactly(OURS);
  }

  @Test
  void newAddressOfALinkIsAnnounced() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(
        new Event.LinkSeen(
            new LinkState(ETH0, true, true, true, true, MAC, 2, true, 0, false, List.of())));
    assertThat(hand.last.getFirst()).isEqualTo(announce(ETH0, OURS));
  }

  @Test
  void failoverIsOneRecordWithItsPhases() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(new Event.Announced());
    long start = hand.nowNanos;
    hand.nowNanos += 203 * MILLI_NANOS;
    hand.step(new Event.Suspected(member("b"), start, true));
    assertThat(hand.notes(Note.Suspected.class)).containsExactly(new Note.Suspected("b", 203));
    hand.nowNanos += 5 * MILLI_NANOS;
    hand.step(new Event.ViewInstalled(view(2, "a", "c")));
    assertThat(hand.notes(Note.Claimed.class))
        .containsExactly(new Note.Claimed(THEIRS.text(), "web", Cause.DEATH, "b"));
    hand.nowNanos += MILLI_NANOS;
    hand.step(new Event.Announced());
    var flight =
        new FlightRecord(
            Cause.DEATH,
            "b",
            "a",
            view(2, "a", "c").id().toString(),
            List.of(THEIRS.text()),
            1,
            List.of("web"),
            start,
            start + 203 * MILLI_NANOS,
            start + 208 * MILLI_NANOS,
            start + 208 * MILLI_NANOS,
            start + 209 * MILLI_NANOS);
    assertThat(hand.notes(Note.Failover.class)).containsExactly(new Note.Failover(flight));
    assertThat(hand.status().failovers()).startsWith(flight);
  }

  @Test
  void sameConfigurationAgainDoesNotHideTheCauseOfALaterFailover() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.changePlan(PLAN);
    hand.step(new Event.ViewInstalled(view(2, "a", "c")));
    assertThat(hand.notes(Note.Claimed.class))
        .containsExactly(new Note.Claimed(THEIRS.text(), "web", Cause.DEATH, "b"));
  }

  @Test
  void lostLeaseStopsAnnouncementsUntilItIsBack() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(new Event.LeaseChanged(false));
    assertThat(hand.status().state()).isEqualTo(SpeakerState.LOCAL_STALL);
    assertThat(hand.speaker.transientState()).isEqualTo(SpeakerState.LOCAL_STALL);
    assertThat(hand.notes(Note.LeaseChanged.class)).hasSize(1);
    hand.step(new Event.ForeignClaim(OURS, ETH0, MAC, true));
    assertThat(hand.effects(Effect.Tell.class)).isEmpty();
    hand.after(5000);
    assertThat(hand.effects(Effect.Announce.class)).isEmpty();
    hand.step(new Event.LeaseChanged(true));
    assertThat(hand.effects(Effect.Announce.class)).hasSize(1);
    assertThat(hand.status().state()).isEqualTo(SpeakerState.ACTIVE);
  }

  @Test
  void anIpThatYieldsIsNotDefendedAndIsReportedOnceTheOtherMachineAnswersAProbe() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    LinkPolicy usual = Cast.linkPolicy("a");
    var policy =
        new LinkPolicy(
            "a",
            usual.bind(),
            usual.anyLink(),
            List.of(),
            usual.speakers(),
            true,
            Map.of(),
            Map.of(),
            Map.of(),
            Set.of(),
            Set.of(OURS));
    hand.step(Cast.planChanged(PLAN, policy, false));
    hand.step(new Event.LinksConfigured());
    hand.runMillis(20_000);
    assertThat(hand.answered()).contains(OURS);

    assertThat(hand.step(new Event.ForeignClaim(OURS, ETH0, MAC, true))).isEmpty();
    hand.runMillis(2000);
    assertThat(hand.step(new Event.ForeignClaim(OURS, ETH0, MAC, true)))
        .containsExactly(new Effect.Tell(new Note.TakenOver(OURS.text(), ETH0, MAC)));
  }

  @Test
  void conflictIsToldAndDefendedOnceInTenSeconds() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.runMillis(5000);
    hand.step(new Event.ForeignClaim(OURS, ETH0, MAC, true));
    assertThat(hand.last)
        .containsExactly(
            new Effect.Announce(
                ETH0, List.of(new AnnouncementSchedule.Due<>(OURS, Announcements.Part.FIRST))),
            new Effect.Tell(new Note.ConflictHeard(OURS.text(), ETH0, MAC, "")));
    hand.runMillis(9999);
    assertThat(hand.step(new Event.ForeignClaim(OURS, ETH0, MAC, true))).isEmpty();
    hand.after(1);
    assertThat(hand.last)
        .filteredOn(effect -> !(effect instanceof Effect.Survey))
        .as("the same once more, against the late claim")
        .hasSize(2);
    assertThat(hand.step(new Event.ForeignClaim(OURS, ETH0, MAC, true))).isEmpty();
    assertThat(hand.step(new Event.ForeignClaim(THEIRS, ETH0, MAC, true))).as("not ours").isEmpty();
    assertThat(hand.step(new Event.ForeignClaim(OURS, "eth1", MAC, true))).as("not here").isEmpty();
  }

  @Test
  void unknownMemberIsToldAndNeverElected() {
    MemberId stranger = member("stranger");
    View view = viewOf(2, List.of(member("a"), stranger), List.of());
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(new Event.ViewInstalled(view));
    assertThat(hand.notes(Note.UnknownMember.class))
        .containsExactly(new Note.UnknownMember(stranger.toString()));
    hand.describe(stranger, view, GOOD);
    assertThat(hand.status().ips())
        .allSatisfy(ip -> assertThat(ip.candidates()).containsExactly("a"))
        .allSatisfy(ip -> assertThat(ip.excluded()).containsOnlyKeys("b", "c"))
        .allSatisfy(ip -> assertThat(ip.silence()).isEqualTo(Silence.ISOLATED));
  }

  @Test
  void messageThatCannotBeReadIsTold() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    assertThat(hand.step(new Event.MessageReceived(member("b"), null)))
        .containsExactly(new Effect.Tell(new Note.BadMessage("b", "unreadable")));
  }

  @Test
  void descriptionIsConfirmedAfterItWasActedBy() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.describe(member("b"), view(1, "a", "b", "c"), new Description(true, true, setOf(ETH0)));
    assertThat(hand.answered()).containsExactlyInAnyOrder(OURS, THEIRS);
    assertThat(hand.last.subList(0, 3))
        .containsExactly(
            new Effect.Publish(hand.answers),
            announce(ETH0, THEIRS),
            new Effect.Send(member("b"), new PeerMessage.Applied(2)));
    assertThat(hand.notes(Note.Claimed.class))
        .containsExactly(new Note.Claimed(THEIRS.text(), "web", Cause.DRAIN, "b"));
  }

  @Test
  void replacedSpeakerAnswersForNothing() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    MemberId younger = MemberId.of("a", 99L << 32);
    View view = viewOf(2, List.of(member("a"), member("b"), member("c"), younger), List.of());
    hand.step(new Event.ViewInstalled(view));
    hand.describe(younger, view, GOOD);
    assertThat(hand.answers).isEmpty();
    hand.runMillis(10_000);
    assertThat(hand.answers).isEmpty();
    assertThat(hand.effects(Effect.Announce.class)).isEmpty();
  }

  @Test
  void replacedSpeakerTellsOfNoClaim() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    MemberId younger = MemberId.of("a", 99L << 32);
    View view = viewOf(2, List.of(member("a"), member("c"), younger), List.of());
    hand.step(new Event.ViewInstalled(view));
    hand.describe(younger, view, GOOD);
    assertThat(hand.notes(Note.Claimed.class)).isEmpty();
    SpeakerStatus status = hand.speaker.status(Long.MAX_VALUE, hand.nowNanos).get();
    assertThat(status.state()).isEqualTo(SpeakerState.SETTLING);
    assertThat(status.why()).startsWith("replaced");
    assertThat(hand.speaker.transientState()).as("a restart would not help").isNull();
    assertThat(hand.speaker.isSettled()).isFalse();
  }

  @Test
  void uniqueIpIsKeptThroughAViewThatKeepsTheMajority() {
    Plan unique = plan(setOf("a", "b", "c"), service(true, OURS, THEIRS));
    Hand hand = Hand.settled(unique, "a", "b", "c");
    hand.step(new Event.ViewInstalled(view(2, "a", "c")));
    assertThat(hand.answered()).contains(OURS);
    hand.runMillis(600);
    assertThat(hand.answered()).as("nobody has confirmed the majority").isEmpty();
  }

  @Test
  void emptyListOfExpectedNodesIsRefused() {
    assertThatThrownBy(() -> new Plan(new TreeSet<>(), List.of()))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
