package dev.starling.core;

import static dev.starling.core.Cast.MILLI_NANOS;
import static dev.starling.core.Cast.ipOf;
import static dev.starling.core.Cast.member;
import static dev.starling.core.Cast.plan;
import static dev.starling.core.Cast.service;
import static dev.starling.core.Cast.setOf;
import static dev.starling.core.Cast.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.membership.View;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A failover's record holds nothing of an earlier event. The speaker is a. */
class SpeakerFailoverRecordTest {
  private static final ServiceIp OF_B = ipOf("b", "a", "c");
  private static final ServiceIp OF_C = ipOf("c", "a", "b");

  private final Hand hand =
      Hand.settled(plan(setOf("a", "b", "c"), service(false, OF_B, OF_C)), "a", "b", "c");

  @Test
  void aClaimThatWasNeverAnnouncedIsNotReportedWithTheNextFailover() {
    install(view(2, "a", "b"));
    assertThat(hand.answered()).containsExactly(OF_C);
    install(view(3, "a", "b", "c"));
    hand.runMillis(11_000);
    assertThat(hand.answered()).isEmpty();

    install(view(4, "a", "c"));
    hand.step(new Event.Announced());

    assertThat(failovers())
        .extracting(it -> it.cause() + " " + it.from())
        .containsExactly("DEATH b");
  }

  @Test
  void aClaimThatIsAnnouncedAfterAnotherElectionIsReported() {
    install(view(2, "a", "b"));
    install(view(3, "b", "a"));
    hand.describe(member("b"), view(3, "b", "a"), new Description(true, true, setOf("eth0")));
    hand.step(new Event.Announced());

    assertThat(failovers()).extracting(FlightRecord::from).containsExactly("c", "b");
  }

  @Test
  void aStallBetweenAClaimAndItsFirstFrameLosesNoRecord() {
    install(view(2, "a", "b"));
    hand.step(new Event.LeaseChanged(false));
    hand.runMillis(17);
    hand.step(new Event.LeaseChanged(true));
    install(view(2, "a", "b"));
    assertThat(hand.answered()).containsExactly(OF_C);
    hand.step(new Event.Announced());

    assertThat(failovers())
        .extracting(it -> it.cause() + " " + it.from() + " " + it.services())
        .containsExactly("DEATH c [web]");
  }

  @Test
  void aWithdrawnSuspicionIsNotTheStartOfALaterFailover() {
    hand.step(new Event.Suspected(member("b"), hand.nowNanos - 200 * MILLI_NANOS, true));
    hand.step(new Event.Unsuspected(member("b")));
    hand.runMillis(11_000);

    install(view(2, "a", "c"));
    hand.step(new Event.Announced());

    assertThat(failovers()).extracting(FlightRecord::lastHeardNanos).containsExactly(0L);
  }

  private void install(View view) {
    hand.step(new Event.ViewInstalled(view));
    hand.describeAll(view);
    hand.confirmAll();
    hand.runMillis(300);
  }

  private List<FlightRecord> failovers() {
    return hand.notes(Note.Failover.class).stream().map(Note.Failover::flight).toList();
  }
}
