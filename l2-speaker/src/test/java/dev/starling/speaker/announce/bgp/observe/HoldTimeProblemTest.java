package dev.starling.speaker.announce.bgp.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;

class HoldTimeProblemTest {
  private static List<Problem> problemsWithNegotiated(long holdSeconds) {
    var samples = new BgpSamples();
    samples.holdSeconds = holdSeconds;
    samples.session(BgpSamples.TOR, "Established", 1, 0, "");
    samples.bfd(BgpSamples.TOR, "up", 0);
    samples.route("web", "198.51.100.1", "");
    var problems = new BgpProblems();
    for (long nanos = 0; nanos < BgpProblems.GRACE.toNanos(); nanos += 1_000_000_000L) {
      problems.check(samples.report(), nanos);
    }
    return problems.check(samples.report(), BgpProblems.GRACE.toNanos());
  }

  @Test
  void aSessionThatKeepsALongerHoldTimeIsReported() {
    assertThat(problemsWithNegotiated(180))
        .singleElement()
        .matches(
            each ->
                each.cause().equals("bgp_hold_time_pending")
                    && each.message().contains("180 s; the new one of 9 s"));
  }

  @Test
  void aRouterMayAskForAShorterOne() {
    assertThat(problemsWithNegotiated(3)).isEmpty();
  }
}
