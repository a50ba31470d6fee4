package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.stage.LabFaults;
import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.nodes.SpeakerLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The same speakers live through failure after failure, for ten minutes or {@code -Dminutes=N}. A
 * history gets new speakers, and is too short to show a leak.
 */
@Tag("endurance")
@Tag("alone")
@Tag("long")
class LeakIT extends ChaosCase {
  private static final Duration TIME = Duration.ofMinutes(Long.getLong("minutes", 10));

  /** Longer than the stall grace, so that a frozen speaker is replaced too. */
  private static final int FAILURE_MILLIS = 4_000;

  /** A speaker writes some forty lines of 300 bytes for one failure. */
  private static final long LOG_BYTES_MAX = 256 << 10;

  /** A speaker prints this if it starts before its card has a carrier, as after a power cut. */
  private static final String NO_CARRIER = "is not a valid address on any local network interface";

  /** What a speaker's process takes of the machine at one moment. */
  private record Usage(long residentKib, long threads, long files) {
    static Usage of(Speaker speaker) throws IOException {
      Path process = Path.of("/proc", Long.toString(speaker.processId()));
      return new Usage(
          speaker.residentKib(), count(process.resolve("task")), count(process.resolve("fd")));
    }

    private static long count(Path folder) throws IOException {
      try (Stream<Path> entries = Files.list(folder)) {
        return entries.count();
      }
    }
  }

  @Test
  void memoryThreadsAndFilesStayFlatAndTheLogStaysShort() throws IOException {
    Map<String, List<Usage>> usages = new TreeMap<>();
    long end = System.nanoTime() + TIME.toNanos();
    do {
      for (Failure failure : Failure.values()) {
        // Only the heir's speaker ever ends, so the other four live through the whole test.
        play(failure, failure.endsTheSpeaker() ? heir : owner);
        for (String node : others(heir)) {
          usages.computeIfAbsent(node, _ -> new ArrayList<>()).add(Usage.of(speaker(node)));
        }
      }
      keys.give(nodes, SpeakerFiles.newKey());
      keys.awaitOne();
    } while (System.nanoTime() - end < 0);

    usages.forEach(LeakIT::assertFlat);
  }

  private void play(Failure failure, String host) {
    Map<SpeakerLog, Long> logBytes = new HashMap<>();
    nodes.forEach(node -> logBytes.put(speaker(node).log(), speaker(node).log().bytes()));
    Watch watch = Watch.start(lab);
    LabFaults.Begun begun = failure.begin(lab, host);
    Patience.pause(FAILURE_MILLIS);
    begun.undo().run();
    Steadiness.await(lab);

    (failure.mayOverlap() ? watch.briefOverlap() : watch.oneOwner()).clientEndsAt(owner);
    logBytes.forEach(
        (log, before) -> {
          assertThat(log.bytes() - before)
              .as("log bytes for %s", failure)
              .isLessThan(LOG_BYTES_MAX);
          assertThat(log.eventsSince(watch.nanos()))
              .as("events for %s", failure)
              .noneMatch(event -> event.fields().path("level").asString().equals("ERROR"));
          assertThat(log.strangeLines()).allMatch(line -> line.contains(NO_CARRIER));
        });
  }

  /** Compares the last quarter of a speaker's life with the second. In the first, it warms up. */
  private static void assertFlat(String node, List<Usage> life) {
    List<Usage> early = life.subList(life.size() / 4, life.size() / 2);
    List<Usage> late = life.subList(life.size() * 3 / 4, life.size());

    assertThat(median(late, Usage::residentKib))
        .as("resident KiB of %s", node)
        .isLessThanOrEqualTo(median(early, Usage::residentKib) * 1.15 + 4_096);
    assertThat(median(late, Usage::threads))
        .as("threads of %s", node)
        .isLessThanOrEqualTo(median(early, Usage::threads) + 4);
    assertThat(median(late, Usage::files))
        .as("open files of %s", node)
        .isLessThanOrEqualTo(median(early, Usage::files) + 4);
  }

  private static double median(List<Usage> usages, ToLongFunction<Usage> figure) {
    return Distribution.of(usages.stream().map(it -> (double) figure.applyAsLong(it)).toList())
        .median();
  }
}
