package dev.starling.cli.drain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class TurnTest {
  private final Set<String> raised = ConcurrentHashMap.newKeySet();

  private Turn turnOf(String node) {
    return new Turn(
        new Turn.Flags() {
          @Override
          public List<String> raise() {
            raised.add(node);
            // All ask at about the same time.
            LockSupport.parkNanos(5_000_000);
            return raised.stream().filter(it -> !it.equals(node)).toList();
          }

          @Override
          public void lower() {
            raised.remove(node);
          }
        },
        node);
  }

  @Test
  void drainsThatBeginAtOnceAllGetATurnAlone() {
    var inside = new AtomicInteger();
    Set<String> alone = ConcurrentHashMap.newKeySet();
    try (var hosts = Executors.newCachedThreadPool()) {
      for (String node : List.of("n1", "n2", "n3", "n4")) {
        hosts.execute(
            () -> {
              try (Turn turn = turnOf(node)) {
                boolean taken = turn.take(Duration.ofSeconds(30), _ -> {}).isEmpty();
                boolean first = inside.incrementAndGet() == 1;
                LockSupport.parkNanos(50_000_000);
                if (inside.decrementAndGet() == 0 && first && taken) {
                  alone.add(node);
                }
              }
            });
      }
    }

    assertThat(alone).hasSize(4);
    assertThat(raised).isEmpty();
  }

  @Test
  void aDrainThatGivesUpNamesItsRivalAndBlocksNobody() {
    raised.add("n2");
    try (Turn turn = turnOf("n1")) {
      assertThat(turn.take(Duration.ZERO, _ -> {})).containsExactly("n2");
    }

    assertThat(raised).containsExactly("n2");
  }
}
