package dev.starling.membership.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.seeds.Seeds;
import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** {@link Detector#cancelIdleCheck} saves ticks, and changes nothing that a peer can see. */
class IdleCheckTest {
  private static final int MEMBERS = 5;

  @Test
  void atRestOnlyTheRoundsTick() {
    DetectorNet net = new DetectorNet(MEMBERS, 1);
    net.cancelsIdleChecks = true;
    net.runForMillis(12_000);
    long before = net.ticks;

    net.runForMillis(1_000);

    assertThat(net.ticks - before).isEqualTo(20 * MEMBERS);
  }

  @Test
  void lossAndAPowerCutCauseTheSameHistory() {
    assertSameHistories(
        net -> {
          net.loss = 0.02;
          net.runForMillis(1_000);
          MemberId dead = net.member(2);
          net.passes = (from, to) -> !from.equals(dead) && !to.equals(dead);
          net.runForMillis(500);
          assertThat(net.suspicions).anyMatch(suspicion -> suspicion.of().equals(dead));
        });
  }

  @Test
  void suddenCongestionCausesTheSameHistory() {
    assertSameHistories(
        net -> {
          net.members.forEach(member -> net.readingNanos.put(member, 20_000_000L));
          net.runForMillis(3_000);
        });
  }

  private static void assertSameHistories(Consumer<DetectorNet> fault) {
    for (long seed : Seeds.of(10)) {
      assertThat(history(seed, true, fault))
          .as("seed %s", seed)
          .isEqualTo(history(seed, false, fault));
    }
  }

  /** Returns every signal with its time, and every suspicion. */
  private static List<Object> history(long seed, boolean cancels, Consumer<DetectorNet> fault) {
    List<Object> history = new ArrayList<>();
    DetectorNet net = new DetectorNet(MEMBERS, seed);
    net.ordersTimers = true;
    net.cancelsIdleChecks = cancels;
    net.tap = (to, signal) -> history.add(List.of(net.nowNanos, to, signal));
    net.runForMillis(1_000);
    fault.accept(net);
    history.addAll(net.suspicions);
    return history;
  }
}
