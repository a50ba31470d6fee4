package dev.starling.kube.write.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.time.Instants;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

class RetryBackoffTest {
  private static final Write STATUS = new Write.DeleteStatus("a", "1");
  private static final Write KEY = new Write.RotateKey("1");
  private static final WriteOutcome AWAY = new WriteOutcome.Unreachable("away");
  private static final WriteOutcome DONE = new WriteOutcome.Deleted();

  private final RetryBackoff backoff = new RetryBackoff(1);

  private long waitMillis(WriteKind kind, long nowNanos) {
    return Instants.millisBetween(nowNanos, backoff.readyNanos(kind, nowNanos));
  }

  @RepeatedTest(50)
  void theWaitGrowsToHalfAMinuteAndNoFurther(RepetitionInfo repetition) {
    RetryBackoff some = new RetryBackoff(repetition.getCurrentRepetition());
    long expected = 250;
    for (int i = 0; i < 20; i++) {
      some.record(STATUS, AWAY, 0);
      long wait = Instants.millisBetween(0, some.readyNanos(WriteKind.STATUS, 0));
      assertThat(wait).isBetween(expected / 2, expected);
      expected = Math.min(30_000, expected * 2);
    }
  }

  @Test
  void aServerThatIsAwayIsToldOnceAndOnceMoreWhenItIsBack() {
    assertThat(backoff.record(STATUS, AWAY, 0)).isEmpty();
    assertThat(backoff.isFailing()).isTrue();
    assertThat(waitMillis(WriteKind.KEY, 0)).isPositive();
    assertThat(backoff.record(STATUS, AWAY, World.nanos(500)))
        .containsExactly(new WriteNote.WritesFailing("away"));
    assertThat(backoff.record(STATUS, AWAY, World.nanos(1_000))).isEmpty();
    assertThat(backoff.record(KEY, DONE, World.nanos(2_000)))
        .containsExactly(new WriteNote.WritesWorking(2_000));
    assertThat(backoff.record(KEY, DONE, World.nanos(3_000))).isEmpty();
    assertThat(waitMillis(WriteKind.STATUS, World.nanos(3_000))).isZero();
  }

  @Test
  void oneFailureIsNotWorthAWord() {
    assertThat(backoff.record(STATUS, AWAY, 0)).isEmpty();
    assertThat(backoff.record(STATUS, DONE, World.nanos(250))).isEmpty();
  }

  @Test
  void theServerMayAskForMorePatience() {
    backoff.record(STATUS, new WriteOutcome.Throttled(7_000, "busy"), 0);
    assertThat(waitMillis(WriteKind.EVENT, 0)).isEqualTo(7_000);
    backoff.record(STATUS, new WriteOutcome.Throttled(86_400_000, "busy"), 0);
    assertThat(waitMillis(WriteKind.EVENT, 0)).isEqualTo(300_000);
  }

  @Test
  void whatIsForbiddenForAWhileIsToldOnceAndHoldsUpNothingElse() {
    WriteOutcome forbidden = new WriteOutcome.Forbidden("delete servicel2statuses");
    List<WriteNote> notes = new ArrayList<>();
    List<Long> waits = new ArrayList<>();
    long nowNanos = 0;
    for (int i = 0; i < 12; i++) {
      notes.addAll(backoff.record(STATUS, forbidden, nowNanos));
      waits.add(waitMillis(WriteKind.STATUS, nowNanos));
      assertThat(waitMillis(WriteKind.KEY, nowNanos)).isZero();
      nowNanos += World.nanos(waits.getLast());
      assertThat(notes).hasSize(nowNanos <= World.nanos(15_000) ? 0 : 1);
    }
    assertThat(waits).startsWith(1_000L, 2_000L, 4_000L, 8_000L).endsWith(300_000L, 300_000L);
    assertThat(notes)
        .containsExactly(
            new WriteNote.WritesForbidden(WriteKind.STATUS, "delete servicel2statuses"));
    assertThat(backoff.record(STATUS, DONE, nowNanos))
        .containsExactly(new WriteNote.WritesAllowed(WriteKind.STATUS));
  }

  @Test
  void aServerThatForbidsEverythingWhileItStartsIsNotWorthAWord() {
    WriteOutcome forbidden = new WriteOutcome.Forbidden("delete servicel2statuses");
    assertThat(backoff.record(STATUS, forbidden, 0)).isEmpty();
    assertThat(backoff.record(STATUS, forbidden, World.nanos(1_000))).isEmpty();
    assertThat(backoff.record(STATUS, DONE, World.nanos(3_000))).isEmpty();
  }

  @Test
  void aKindThatIsNotServedWaitsAMinuteAtMost() {
    WriteOutcome missing = new WriteOutcome.NotServed("no CRD");
    for (int i = 0; i < 20; i++) {
      backoff.record(STATUS, missing, 0);
    }
    assertThat(waitMillis(WriteKind.STATUS, 0)).isEqualTo(60_000);
    assertThat(backoff.record(STATUS, missing, World.nanos(10_000)))
        .containsExactly(new WriteNote.KindNotServed(WriteKind.STATUS, "no CRD"));
  }

  @Test
  void refusalsAreToldOnceAMinute() {
    WriteOutcome refused = new WriteOutcome.Refused("bad");
    assertThat(backoff.record(STATUS, refused, 0)).hasSize(1);
    assertThat(backoff.record(STATUS, refused, World.nanos(59_000))).isEmpty();
    assertThat(backoff.record(STATUS, refused, World.nanos(60_000))).hasSize(1);
    assertThat(backoff.lastError()).isEqualTo("bad");
    assertThat(backoff.isFailing()).isFalse();
  }
}
