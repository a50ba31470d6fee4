package dev.starling.chaos.history.stage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** How long and how often a thread has waited for a core, by {@code schedstat} of proc(5). */
record SchedStat(long waitedNanos, long times) {
  /** Empty if the thread has ended. */
  static Optional<SchedStat> of(Path thread) {
    return read(thread.resolve("schedstat"))
        .map(line -> line.split(" ", -1))
        .map(words -> new SchedStat(Long.parseLong(words[1]), Long.parseLong(words[2])));
  }

  /** The folders of a process's threads with such a name; none if it has ended. */
  static List<Path> threads(long processId, Pattern names) {
    try (Stream<Path> all = Files.list(Path.of("/proc", Long.toString(processId), "task"))) {
      return all.filter(it -> read(it.resolve("comm")).filter(names.asMatchPredicate()).isPresent())
          .toList();
    } catch (IOException | UncheckedIOException _) {
      return List.of();
    }
  }

  private static Optional<String> read(Path file) {
    try {
      return Optional.of(Files.readString(file).strip());
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
