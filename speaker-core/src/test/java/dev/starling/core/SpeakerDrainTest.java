package dev.starling.core;

import static dev.starling.core.Cast.ETH0;
import static dev.starling.core.Cast.ipOf;
import static dev.starling.core.Cast.link;
import static dev.starling.core.Cast.member;
import static dev.starling.core.Cast.plan;
import static dev.starling.core.Cast.service;
import static dev.starling.core.Cast.setOf;
import static dev.starling.core.Cast.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.membership.View;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The speaker on node a hands over. */
class SpeakerDrainTest {
  private static final ServiceIp OURS = ipOf("a", "b", "c");
  private static final ServiceIp LAST = ipOf("c", "b", "a");
  private static final Plan PLAN = plan(setOf("a", "b", "c"), service(false, OURS, LAST));
  private static final Plan DRAIN = new Plan(PLAN.expected(), PLAN.services(), "CORDONED");

  @Test
  void drainingSpeakerAnswersUntilItsHeirHasConfirmedAndThenLingers() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(new Event.DrainRequested());
    assertThat(hand.effects(Effect.Publish.class)).isEmpty();
    assertThat(hand.effects(Effect.Broadcast.class)).hasSize(1);
    assertThat(hand.answered()).containsExactly(OURS);
    assertThat(hand.status().state()).isEqualTo(SpeakerState.DRAINING);
    assertThat(hand.status().why()).isEqualTo("told to end; handing over");
    hand.runMillis(200);
    assertThat(hand.answered()).containsExactly(OURS);
    hand.confirmAll();
    assertThat(hand.answered()).isEmpty();
    assertThat(hand.status().why()).isEqualTo("told to end; drained");
    hand.runMillis(99);
    assertThat(hand.effects(Effect.Leave.class)).isEmpty();
    hand.runMillis(1);
    assertThat(hand.last).containsExactly(new Effect.Leave());
  }

  @Test
  void endOfADrainIsToldWithWhoDidNotConfirm() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(new Event.DrainRequested());
    hand.runMillis(999);
    assertThat(hand.answered()).containsExactly(OURS);
    hand.runMillis(1);
    assertThat(hand.last.getFirst()).isEqualTo(new Effect.Publish(new TreeMap<>()));
    assertThat(hand.notes(Note.DrainFinished.class))
        .containsExactly(new Note.DrainFinished(1, 0, 1000));
    assertThat(hand.notes(Note.Released.class))
        .containsExactly(new Note.Released(OURS.text(), "web", "moved", "b"));
  }

  @Test
  void whoeverDoesNotTakeOverIsNotWaitedFor() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(new Event.DrainRequested());
    hand.receive(member("c"), new PeerMessage.Applied(hand.told()));
    assertThat(hand.answered()).as("b takes over").containsExactly(OURS);
    hand.receive(member("b"), new PeerMessage.Applied(hand.told()));
    assertThat(hand.answered()).isEmpty();

    hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(new Event.DrainRequested());
    hand.receive(member("b"), new PeerMessage.Applied(hand.told()));
    assertThat(hand.answered()).as("c is not asked").isEmpty();
    assertThat(hand.notes(Note.DrainFinished.class))
        .containsExactly(new Note.DrainFinished(0, 0, 0));
  }

  @Test
  void everybodyIsWaitedForWhereNobodyIsKnownToTakeOver() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    View view = view(1, "a", "b", "c");
    hand.describe(member("b"), view, new Description(true, false, setOf()));
    hand.describe(member("c"), view, new Description(true, false, setOf()));
    hand.step(new Event.DrainRequested());
    hand.receive(member("b"), new PeerMessage.Applied(hand.told()));
    assertThat(hand.answered()).containsExactlyInAnyOrder(OURS, LAST);
    hand.receive(member("c"), new PeerMessage.Applied(hand.told()));
    assertThat(hand.answered()).isEmpty();
  }

  @Test
  void anIpThatNobodyElseMayOwnKeepsNoOtherOneAnswered() {
    var ofOurs = Eligibility.alike(setOf("a"), setOf(ETH0));
    ServiceIp kept = ServiceIp.of("10.9.9.9");
    var local =
        new ServicePlan(
            "local", new TreeSet<>(List.of(kept)), null, ofOurs, false, new TreeMap<>());
    Hand hand =
        Hand.settled(plan(setOf("a", "b", "c"), service(false, OURS), local), "a", "b", "c");
    assertThat(hand.answered()).containsExactlyInAnyOrder(OURS, kept);
    hand.step(new Event.DrainRequested());
    hand.receive(member("b"), new PeerMessage.Applied(hand.told()));
    assertThat(hand.answered()).as("b has taken over, and c is out of reach").isEmpty();
  }

  @Test
  void whoeverIsToTakeOverFollowsFromTheServicesOfTheMoment() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.changePlan(DRAIN);
    hand.changePlan(PLAN);
    hand.confirmAll();
    SortedSet<String> others = setOf("a", "c");
    ServicePlan web =
        ServicePlan.alike("web", new TreeSet<>(List.of(OURS)), setOf(ETH0), others, false);
    hand.changePlan(plan(setOf("a", "b", "c"), web));
    hand.step(new Event.DrainRequested());
    hand.receive(member("b"), new PeerMessage.Applied(hand.told()));
    assertThat(hand.answered()).as("b is no heir any more").containsExactly(OURS);
    hand.receive(member("c"), new PeerMessage.Applied(hand.told()));
    assertThat(hand.answered()).isEmpty();
  }

  @Test
  void whoeverHasNotDescribedItselfMayTakeOver() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.step(new Event.ViewInstalled(view(2, "a", "b", "c", "d")));
    hand.confirmAll();
    hand.step(new Event.DrainRequested());
    hand.receive(member("b"), new PeerMessage.Applied(hand.told()));
    assertThat(hand.answered()).containsExactly(OURS);
    hand.receive(member("d"), new PeerMessage.Applied(hand.told()));
    assertThat(hand.answered()).isEmpty();
  }

  @Test
  void endOfADrainOfTheLastOneIsToldWithWhatNobodyOwns() {
    Hand hand = Hand.settled(plan(setOf("a"), service(false, OURS)), "a");
    hand.step(new Event.DrainRequested());
    assertThat(hand.notes(Note.DrainFinished.class))
        .containsExactly(new Note.DrainFinished(0, 1, 0));
  }

  @Test
  void conflictIsNoneWhileTheNextOwnerAnnounces() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.runMillis(5000);
    hand.step(new Event.DrainRequested());
    assertThat(hand.step(new Event.ForeignClaim(OURS, ETH0, "02:00:00:00:00:99", true))).isEmpty();
  }

  @Test
  void configuredDrainHandsOverAndStaysAndComesBack() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.changePlan(DRAIN);
    assertThat(hand.status().why()).isEqualTo("CORDONED; handing over");
    hand.confirmAll();
    assertThat(hand.answered()).isEmpty();
    hand.runMillis(5000);
    assertThat(hand.effects(Effect.Leave.class)).isEmpty();
    hand.changePlan(PLAN);
    assertThat(hand.answered()).isEmpty();
    hand.confirmAll();
    assertThat(hand.answered()).containsExactly(OURS);
  }

  @Test
  void drainThatIsCalledOffDoesNotFinish() {
    Hand hand = Hand.settled(PLAN, "a", "b", "c");
    hand.changePlan(DRAIN);
    hand.changePlan(PLAN);
    assertThat(hand.answered()).as("b may have taken over").isEmpty();
    assertThat(hand.notes(Note.DrainFinished.class)).isEmpty();
    hand.confirmAll();
    assertThat(hand.answered()).containsExactly(OURS);
    assertThat(hand.status().state()).isEqualTo(SpeakerState.ACTIVE);
  }

  @Test
  void oneWhoIsAloneLeavesAtOnce() {
    Hand hand = Hand.settled(plan(setOf("a"), service(false, ipOf("a"))), "a");
    assertThat(hand.answered()).hasSize(1);
    hand.step(new Event.DrainRequested());
    assertThat(hand.last.getFirst()).isEqualTo(new Effect.Publish(new TreeMap<>()));
    assertThat(hand.effects(Effect.Leave.class)).hasSize(1);
  }

  @Test
  void requestBeforeAnyViewLeavesAtOnceAndOnlyOnce() {
    var hand = new Hand(0);
    hand.changePlan(PLAN);
    hand.step(new Event.LinkSeen(link(ETH0, true, true)));
    assertThat(hand.step(new Event.DrainRequested())).containsExactly(new Effect.Leave());
    assertThat(hand.step(new Event.DrainRequested())).isEmpty();
    hand.step(new Event.ViewInstalled(view(1, "a", "b")));
    assertThat(hand.answers).isEmpty();
    assertThat(hand.effects(Effect.Leave.class)).isEmpty();
  }
}
