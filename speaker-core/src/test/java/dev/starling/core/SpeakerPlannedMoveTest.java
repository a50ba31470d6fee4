package dev.starling.core;

import static dev.starling.core.Cast.ETH0;
import static dev.starling.core.Cast.MEMBERS_MAC;
import static dev.starling.core.Cast.MILLI_NANOS;
import static dev.starling.core.Cast.ipOf;
import static dev.starling.core.Cast.ipsOf;
import static dev.starling.core.Cast.plan;
import static dev.starling.core.Cast.service;
import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.PlannedMoves;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The configuration takes an IP from the speaker on node a, and gives it to b, which lives. */
class SpeakerPlannedMoveTest {
  private static final long PLAN_SKEW_MILLIS = PlannedMoves.PLAN_SKEW_NANOS / MILLI_NANOS;
  private static final long BATCH_MILLIS = PlannedMoves.BATCH_NANOS / MILLI_NANOS;
  private static final String STRANGERS_MAC = "02:00:00:00:00:99";
  private static final ServiceIp OURS = ipOf("a", "b", "c");
  private static final Plan BEFORE = plan(setOf("a", "b", "c"), service(false, OURS));
  private static final Plan AFTER = withoutUs(false);

  @Test
  void whatAnotherIsToHaveIsAnsweredForUntilThatOneClaimsIt() {
    Hand hand = Hand.settled(BEFORE, "a", "b", "c");
    hand.changePlan(AFTER);
    assertThat(hand.answered()).containsExactly(OURS);
    assertThat(hand.notes(Note.Released.class)).hasSize(1);
    hand.runMillis(PLAN_SKEW_MILLIS / 2);
    assertThat(hand.effects(Effect.Announce.class)).as("it is not ours any more").isEmpty();
    assertThat(hand.answered()).containsExactly(OURS);
    hand.step(claimBy(STRANGERS_MAC));
    hand.runMillis(BATCH_MILLIS);
    assertThat(hand.answered()).as("that was somebody else").containsExactly(OURS);
    hand.step(claimBy(MEMBERS_MAC));
    assertThat(hand.notes(Note.ConflictHeard.class)).isEmpty();
    hand.runMillis(BATCH_MILLIS);
    assertThat(hand.answered()).isEmpty();
  }

  @Test
  void whatIsClaimedTogetherIsLetGoInOneStep() {
    SortedSet<ServiceIp> many = ipsOf(40, "a", "b", "c");
    Hand hand = Hand.settled(plan(setOf("a", "b", "c"), web(many, null)), "a", "b", "c");
    assertThat(hand.answered()).hasSize(40);
    hand.changePlan(plan(setOf("a", "b", "c"), web(many, setOf("b", "c"))));
    for (ServiceIp ip : many) {
      hand.step(new Event.ForeignClaim(ip, ETH0, MEMBERS_MAC, true));
      assertThat(hand.effects(Effect.Publish.class)).isEmpty();
    }
    assertThat(hand.runMillis(BATCH_MILLIS)).isLessThan(3);
    assertThat(hand.answered()).isEmpty();
  }

  @Test
  void theNextOwnerIsHeardInADrainToo() {
    // A drain with nothing to hand over ends at once. The second IP keeps this one going.
    ServiceIp second = ipsOf(2, "a", "b", "c").last();
    var other =
        ServicePlan.alike("other", new TreeSet<>(List.of(second)), setOf(ETH0), null, false);
    Hand hand =
        Hand.settled(plan(setOf("a", "b", "c"), other, service(false, OURS)), "a", "b", "c");
    hand.changePlan(
        new Plan(AFTER.expected(), List.of(other, AFTER.services().getFirst()), "CORDONED"));
    hand.runMillis(BATCH_MILLIS);
    assertThat(hand.answered()).containsExactly(OURS, second);
    hand.step(claimBy(MEMBERS_MAC));
    hand.runMillis(BATCH_MILLIS);
    assertThat(hand.answered()).containsExactly(second);
  }

  @Test
  void whatNobodyClaimsIsLetGoInTheEnd() {
    Hand hand = Hand.settled(BEFORE, "a", "b", "c");
    hand.changePlan(AFTER);
    hand.runMillis(PLAN_SKEW_MILLIS - 1);
    assertThat(hand.answered()).containsExactly(OURS);
    hand.runMillis(1);
    assertThat(hand.answered()).isEmpty();
  }

  @Test
  void whatComesBackInTimeIsNeverLetGoNorClaimedAnew() {
    Hand hand = Hand.settled(BEFORE, "a", "b", "c");
    hand.changePlan(AFTER);
    hand.changePlan(BEFORE);
    hand.runMillis(PLAN_SKEW_MILLIS);
    assertThat(hand.answered()).containsExactly(OURS);
  }

  @Test
  void aServiceThatIsGoneOrUniqueIsLetGoAtOnce() {
    Hand hand = Hand.settled(BEFORE, "a", "b", "c");
    hand.changePlan(plan(setOf("a", "b", "c")));
    assertThat(hand.answered()).as("gone").isEmpty();

    hand = Hand.settled(plan(setOf("a", "b", "c"), service(true, OURS)), "a", "b", "c");
    hand.runMillis(1000);
    assertThat(hand.answered()).containsExactly(OURS);
    hand.changePlan(withoutUs(true));
    assertThat(hand.answered()).as("unique").isEmpty();
  }

  @Test
  void whoeverHeardOfTheChangeBeforeUsIsNoStranger() {
    Hand hand = Hand.settled(BEFORE, "a", "b", "c");
    hand.runMillis(5000);
    hand.step(claimBy(MEMBERS_MAC));
    hand.runMillis(1200);
    hand.step(claimBy(MEMBERS_MAC));
    assertThat(hand.effects(Effect.Announce.class)).isEmpty();
    assertThat(hand.notes(Note.ConflictHeard.class)).isEmpty();
    hand.changePlan(AFTER);
    assertThat(hand.answered()).as("b has it already").isEmpty();
  }

  @Test
  void whatIsStillOursAfterAMembersClaimIsSaidOnceMore() {
    Hand hand = Hand.settled(BEFORE, "a", "b", "c");
    hand.runMillis(5000);
    hand.step(claimBy(MEMBERS_MAC));
    hand.runMillis(PLAN_SKEW_MILLIS - 1);
    assertThat(hand.effects(Effect.Announce.class)).isEmpty();
    hand.runMillis(1);
    assertThat(hand.effects(Effect.Announce.class)).as("b was behind, and is silent").hasSize(1);
    assertThat(hand.notes(Note.ConflictHeard.class)).isEmpty();
    hand.after(10_000);
    assertThat(hand.effects(Effect.Announce.class)).isEmpty();
  }

  @Test
  void aMemberThatClaimsAgainAfterThatHasAnotherConfiguration() {
    Hand hand = Hand.settled(BEFORE, "a", "b", "c");
    hand.runMillis(5000);
    hand.step(claimBy(MEMBERS_MAC));
    hand.runMillis(PLAN_SKEW_MILLIS + 500);
    hand.step(claimBy(MEMBERS_MAC));
    assertThat(hand.notes(Note.ConflictHeard.class))
        .containsExactly(new Note.ConflictHeard(OURS.text(), ETH0, MEMBERS_MAC, "b"));
  }

  @Test
  void aClaimOfAnotherChangeDoesNotCount() {
    Hand hand = Hand.settled(BEFORE, "a", "b", "c");
    hand.step(claimBy(MEMBERS_MAC));
    hand.runMillis(PlannedMoves.SERIES_NANOS / MILLI_NANOS);
    hand.step(claimBy(MEMBERS_MAC));
    assertThat(hand.notes(Note.ConflictHeard.class)).isEmpty();
    hand.step(claimBy(STRANGERS_MAC));
    assertThat(hand.notes(Note.ConflictHeard.class)).as("a stranger's does").hasSize(1);
  }

  @Test
  void aMemberThatOnlySendsFromOurIpIsCorrectedAtOnce() {
    Hand hand = Hand.settled(BEFORE, "a", "b", "c");
    hand.runMillis(5000);
    hand.step(new Event.ForeignClaim(OURS, ETH0, MEMBERS_MAC, false));
    assertThat(hand.effects(Effect.Announce.class)).hasSize(1);
  }

  private static Event claimBy(String mac) {
    return new Event.ForeignClaim(OURS, ETH0, mac, true);
  }

  private static Plan withoutUs(boolean unique) {
    SortedSet<ServiceIp> ips = new TreeSet<>(List.of(OURS));
    return plan(
        setOf("a", "b", "c"), ServicePlan.alike("web", ips, setOf(ETH0), setOf("b", "c"), unique));
  }

  private static ServicePlan web(SortedSet<ServiceIp> ips, @Nullable SortedSet<String> nodes) {
    return ServicePlan.alike("web", ips, setOf(ETH0), nodes, false);
  }
}
