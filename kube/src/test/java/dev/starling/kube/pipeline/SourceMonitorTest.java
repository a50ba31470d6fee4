package dev.starling.kube.pipeline;

import static dev.starling.core.step.time.Instants.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class SourceMonitorTest {
  @Test
  void onlyAResponseBesideWorkingWatchesCountsAndOnlyNewsIsPosted() {
    List<Event> events = new ArrayList<>();
    var monitor = new SourceMonitor(events::add, _ -> {});

    monitor.poll(() -> true, () -> OptionalLong.of(1));
    monitor.poll(() -> true, OptionalLong::empty);
    monitor.poll(() -> false, () -> OptionalLong.of(2));

    assertThat(events)
        .containsExactly(
            new Event.SourceSeen(true, 1, NEVER), new Event.SourceSeen(false, 1, NEVER));
  }

  @Test
  void newsScheduleOnePollAndNoneFollowsWithoutMore() {
    List<Long> delays = new ArrayList<>();
    var monitor = new SourceMonitor(_ -> {}, delays::add);
    monitor.pollSoon();
    monitor.changed();
    monitor.poll(() -> true, OptionalLong::empty);
    assertThat(delays).hasSize(1);

    monitor.changed();
    assertThat(delays).hasSize(2).allMatch(it -> it > 0 && it <= SourceMonitor.GATHER_MILLIS);
  }
}
