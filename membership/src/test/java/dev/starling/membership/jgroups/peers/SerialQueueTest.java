package dev.starling.membership.jgroups.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SerialQueueTest {
  private final List<Runnable> tasks = new ArrayList<>();
  private final List<Integer> handled = new ArrayList<>();
  private boolean hasThread = true;
  private final SerialQueue<Integer> queue =
      new SerialQueue<>(3, task -> hasThread && tasks.add(task), item -> handled.add(6 / item));

  @Test
  void aBurstTakesOneThreadAndWhatDoesNotFitIsDropped() {
    assertThat(Stream.of(1, 2, 3, 6).map(queue::offer)).containsExactly(true, true, true, false);
    assertThat(tasks).hasSize(1);

    tasks.removeFirst().run();
    assertThat(handled).containsExactly(6, 3, 2);
    assertThat(queue.offer(1)).isTrue();
    assertThat(tasks).hasSize(1);
  }

  @Test
  void neitherAFullPoolNorAFailingItemStopsTheQueue() {
    hasThread = false;
    assertThat(queue.offer(1)).isFalse();
    hasThread = true;
    queue.offer(0);
    queue.offer(2);

    tasks.removeFirst().run();
    assertThat(handled).containsExactly(3);
  }
}
