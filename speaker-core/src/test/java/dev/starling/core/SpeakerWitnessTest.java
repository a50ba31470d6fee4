package dev.starling.core;

import static dev.starling.core.Cast.ETH0;
import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The last of two, whose first link has a witness that is silent, and whose second has none. */
class SpeakerWitnessTest {
  private static final ServiceIp IP = Cast.ipOf("b", "a");
  private static final ServicePlan ON_BOTH = Cast.serviceOn(setOf(ETH0, "eth1"), false, IP);

  private final Hand hand = Hand.settled(Cast.plan(setOf("a", "b"), ON_BOTH), "a", "b");

  @BeforeEach
  void isLeftAlone() {
    hand.step(new Event.LinkSeen(Cast.link("eth1", true, false)));
    hand.confirmAll();
    hand.step(new Event.ViewInstalled(Cast.view(2, "a")));
    hand.runMillis(2000);
  }

  @Test
  void itAnswersOnTheSecondOnlyAndSaysWhy() {
    assertThat(hand.answers).containsOnlyKeys("eth1");
    assertThat(hand.status().why()).contains("the witness does not answer");
  }

  @Test
  void whenTheWitnessAnswersItAsksOnTheFirstBeforeItClaimsThere() {
    hand.step(new Event.WitnessHeard(ETH0));
    assertThat(hand.answered()).isEmpty();
    assertThat(hand.last).contains(new Effect.Ask(ETH0, List.of(IP)));
    hand.runMillis(30);
    assertThat(hand.answers).containsOnlyKeys(ETH0, "eth1");
  }

  @Test
  void aReplyAgesDuringAPause() {
    long arrivedNanos = hand.nowNanos;
    hand.nowNanos += 400 * Cast.MILLI_NANOS;
    assertThat(hand.speaker.step(new Event.WitnessHeard(ETH0), arrivedNanos, hand.nowNanos))
        .doesNotContain(new Effect.Ask(ETH0, List.of(IP)));
  }

  @Test
  void aReplyHardlyAgesWhileItWaitsBehindOtherSteps() {
    long arrivedNanos = hand.nowNanos;
    for (int i = 0; i < 3; i++) {
      work(300);
    }
    assertThat(hand.speaker.step(new Event.WitnessHeard(ETH0), arrivedNanos, hand.nowNanos))
        .contains(new Effect.Ask(ETH0, List.of(IP)));
  }

  @Test
  void theLossOfTheFirstTakesNothingFromTheSecond() {
    hand.step(new Event.LinkSeen(Cast.link(ETH0, false, true)));
    assertThat(hand.answers).containsOnlyKeys("eth1");
  }

  @Test
  void theTimeOfItsOwnWorkIsNeitherASilenceNorAPause() {
    hand.step(new Event.WitnessHeard(ETH0));
    work(40);
    assertThat(hand.answered()).as("an answer may lie in the queue").isEmpty();
    hand.runMillis(30);
    assertThat(hand.answered()).containsExactly(IP);
    work(400);
    assertThat(hand.answered()).containsExactly(IP);
    work(500);
    assertThat(hand.answers).as("its captures fell silent meanwhile").isEmpty();
  }

  @Test
  void workWithoutEndPutsAClaimOffByASecond() {
    hand.step(new Event.WitnessHeard(ETH0));
    for (int i = 0; i < 100; i++) {
      work(10);
    }
    assertThat(hand.answered()).containsExactly(IP);
  }

  @Test
  void aClaimGrowsOldAlsoWhileItWorks() {
    hand.step(new Event.WitnessHeard(ETH0));
    hand.runMillis(30);
    work(150);
    assertThat(hand.answered()).containsExactly(IP);
    hand.step(new Event.ForeignClaim(IP, ETH0, "02:ff:00:00:00:00", true));
    assertThat(hand.answers).isEmpty();
  }

  private void work(long millis) {
    hand.speaker.worked(millis * Cast.MILLI_NANOS);
    hand.after(millis);
  }
}
