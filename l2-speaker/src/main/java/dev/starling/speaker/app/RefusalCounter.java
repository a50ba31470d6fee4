package dev.starling.speaker.app;

import dev.starling.speaker.serve.metrics.SpeakerMetrics;
import org.jspecify.annotations.Nullable;

/** Counts refused configurations, from when there are metrics. */
final class RefusalCounter implements Runnable {
  private volatile @Nullable SpeakerMetrics metrics;

  void count(SpeakerMetrics made) {
    metrics = made;
  }

  @Override
  public void run() {
    SpeakerMetrics counting = metrics;
    if (counting != null) {
      counting.configRefused();
    }
  }
}
