package dev.starling.chaos;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.nodes.SpeakerFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The threads beside the heartbeats sleep while nothing happens. */
@SharedLab("five-hosts")
@Tag("hosts")
@Tag("long")
class RestChaosIT extends ChaosCase {
  private static final long WINDOW_MILLIS = 3_000;

  /** The threads are busier for some seconds after a start or a fault. */
  private static final int WINDOWS_MAX = 15;

  /** Shorter than the 10 s after which a speaker reads its files without an event. */
  private static final Duration KEY_LIMIT = Duration.ofSeconds(6);

  /** In one window. Other work on the machine preempts a thread, but does not wake it. */
  private static final Map<String, Long> WAKE_UPS_MAX =
      Map.ofEntries(
          entry("files", 2L),
          entry("addresses", 2L),
          entry("notifications", 2L),
          entry("log", 2L),
          entry("links", 4L),
          entry("timer", 5L),
          entry("link-watcher", 16L));

  @Test
  void theEdgesSeldomWakeAtRestAndStillFindANewKey() throws IOException {
    Map<String, Long> excess = excessInOneWindow();
    for (int window = 1; window < WINDOWS_MAX && !excess.isEmpty(); window++) {
      excess = excessInOneWindow();
    }
    assertThat(excess).as("wake-ups in %s ms", WINDOW_MILLIS).isEmpty();

    // Without a signal, so that the speakers must notice the file.
    String old = keys.newest(owner);
    List<String> next = List.of(SpeakerFiles.newKey());
    nodes.forEach(node -> lab.files().giveKeys(node, next));
    Patience.await(
        "the new key", KEY_LIMIT, () -> !keys.newest(owner).equals(old), () -> keys.newest(owner));
    keys.awaitOne();
  }

  private Map<String, Long> excessInOneWindow() throws IOException {
    Map<String, Long> before = wakeUps();
    Patience.pause(WINDOW_MILLIS);
    Map<String, Long> counts = wakeUps();
    counts.replaceAll((name, count) -> count - before.getOrDefault(name, 0L));
    counts.keySet().removeIf(name -> counts.getOrDefault(name, 0L) <= limit(name));
    return counts;
  }

  private static long limit(String thread) {
    return WAKE_UPS_MAX.getOrDefault(thread, 0L);
  }

  private Map<String, Long> wakeUps() throws IOException {
    Map<String, Long> counts = new HashMap<>();
    Path tasks = Path.of("/proc", Long.toString(speaker(owner).processId()), "task");
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
      for (Path thread : threads) {
        count(thread, counts);
      }
    }
    assertThat(counts).containsOnlyKeys(WAKE_UPS_MAX.keySet());
    return counts;
  }

  private static void count(Path thread, Map<String, Long> counts) {
    try {
      String name = Files.readString(thread.resolve("comm")).strip();
      for (String line : Files.readAllLines(thread.resolve("status"))) {
        if (WAKE_UPS_MAX.containsKey(name) && line.startsWith("voluntary_ctxt_switches:")) {
          counts.merge(name, Long.parseLong(line.replaceAll("\\D", "")), Long::sum);
        }
      }
    } catch (IOException _) {
      // A short-lived thread has ended.
    }
  }
}
