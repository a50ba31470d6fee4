package dev.starling.chaos.history.stage;

import dev.starling.chaos.history.judge.Episode;
import dev.starling.chaos.history.judge.Observations;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.histories.script.Kind;
import java.time.Duration;
import java.util.List;

/** Running speakers and their observers, on which a history is played. */
public interface Cluster {
  /** Waits until the first fault may begin, and returns the history's clock. */
  Stopwatch awaitStart();

  /** Injects a fault, undoes it after {@code time}, and returns the moment at which it began. */
  long inject(Kind kind, String target, Duration time);

  /** What has been seen since the moment 0 of {@code clock}. */
  Observations observe(Stopwatch clock, List<Episode> episodes);

  /** The same, once the speakers have recovered from the last fault or the time for that is up. */
  Observations awaitHealing(Stopwatch clock, List<Episode> episodes);

  /** The speakers' settings, keys and logs. */
  SpeakerFiles files();
}
