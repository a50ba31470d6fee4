package dev.starling.core;

import static dev.starling.core.Cast.MILLI_NANOS;
import static dev.starling.core.Cast.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.Stall;
import org.junit.jupiter.api.Test;

/** The frequent events need no full step. The simulations check that they leave nothing undone. */
class ShortStepTest {
  private final SpeakerAtRest a = new SpeakerAtRest(30, "a", "b", "c");
  private final Speaker speaker = a.hand.speaker;

  @Test
  void probesRenewalsAndRefreshesTakeOneFullStepInTenSeconds() {
    long before = speaker.fullSteps();

    a.runMillis(100_000);

    assertThat(a.effects(Effect.ProbeLink.class)).hasSizeGreaterThanOrEqualTo(100);
    assertThat(a.effects(Effect.SetAddresses.class)).hasSize(100);
    assertThat(a.effects(Effect.Announce.class)).isNotEmpty();
    assertThat(speaker.fullSteps() - before).isBetween(9L, 10L);
  }

  @Test
  void aLatePeerIsJudgedWithoutAFullStepAndItsSuspicionTakesOne() {
    a.step(new Event.Unsuspected(member("b")));
    a.step(new Event.TimePassed());
    long before = speaker.fullSteps();

    a.step(new Event.StallChanged(new Stall(member("b"), Stall.Phase.LATE, 75 * MILLI_NANOS)));
    a.runMillis(125);

    assertThat(a.effects(Effect.JudgeStall.class))
        .containsExactly(new Effect.JudgeStall(member("b"), Stall.Finding.LINKS_SILENT));
    assertThat(speaker.fullSteps()).isEqualTo(before);

    a.step(new Event.Suspected(member("b"), 1, true));
    assertThat(speaker.fullSteps()).isEqualTo(before + 1);
  }

  @Test
  void theStepAfterAChangeIsFullTooBecausePartsSeeLaterPartsOnlyThen() {
    a.step(new Event.Unsuspected(member("b")));
    long before = speaker.fullSteps();
    assertThat(speaker.isSteady()).isFalse();

    a.step(new Event.TimePassed());
    a.step(new Event.TimePassed());

    assertThat(speaker.fullSteps()).isEqualTo(before + 1);
  }
}
