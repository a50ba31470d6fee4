package dev.starling.chaos.balance;

import static dev.starling.chaos.balance.BalanceLab.PLAN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.observe.StreamClient.Fate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code bin/lab --balance} and {@code bin/bench --balance} run. */
@Tag("long")
@Tag("connections")
@Tag("speed")
class BalanceLabIT {
  /** TCP's third retransmission follows a failover that takes three times as long as measured. */
  private static final long PAUSE_MILLIS = 2_000;

  @Test
  void allNodesServeAndTheOwnersPowerCutBreaksNoConnectionToTheOthers() {
    PowerCut.Outcome outcome;
    try (var lab = new BalanceLab(Needs.lab(), UnaryOperator.identity())) {
      outcome = new PowerCut(lab, System.out).run();
    }

    // Half of an even share is more than five standard deviations away.
    assertThat(outcome.before().keySet()).containsExactlyElementsOf(PLAN.nodes());
    assertThat(outcome.before().values()).allMatch(count -> count > PowerCut.CONNECTIONS / 8);
    assertThat(outcome.survivors()).isNotEmpty().noneMatch(Fate::broken);
    assertThat(outcome.survivors()).allMatch(each -> each.pauseMillis() < PAUSE_MILLIS);
    assertThat(outcome.after()).hasSize(3).doesNotContainKey(PLAN.firstOwner());
    assertThat(outcome.after().values()).allMatch(count -> count > PowerCut.CONNECTIONS / 6);
  }

  /** The benchmark fails if a connection breaks, or if its datagrams do not arrive. */
  @Test
  void theBenchmarkRunsToItsEnd() {
    Needs.lab();

    assertThat(new BalanceBenchCommand().call()).isZero();
  }
}
