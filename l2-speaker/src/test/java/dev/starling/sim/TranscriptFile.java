package dev.starling.sim;

import static org.assertj.core.api.Assertions.fail;

import dev.starling.histories.script.ScriptFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The stored transcripts of a script or of a kind of event, by the name of each run. Runs that do
 * the same share one transcript.
 */
record TranscriptFile(Path path) {
  private static final boolean UPDATE = Boolean.getBoolean("updateGolden");

  /**
   * Fails unless the file has these transcripts and no others. With {@code -DupdateGolden=true} it
   * rewrites those that differ.
   */
  void check(Map<String, Transcript> actual) {
    String[] parts = read().split("(?m)^" + ScriptFile.END + "\n", 2);
    Map<String, Transcript> stored = parts.length == 2 ? parse(parts[1]) : Map.of();
    Map<String, Transcript> next = new LinkedHashMap<>();
    List<String> differences = new ArrayList<>();
    actual.forEach(
        (name, transcript) -> {
          Transcript before = stored.getOrDefault(name, new Transcript(List.of()));
          boolean same = before.resembles(transcript);
          next.put(name, same ? before : transcript);
          if (!same) {
            differences.add("[%s] was:\n%sand is:\n%s".formatted(name, before, transcript));
          }
        });
    stored.keySet().stream()
        .filter(name -> !actual.containsKey(name))
        .forEach(name -> differences.add("[" + name + "] has not run\n"));
    if (differences.isEmpty()) {
      return;
    }
    if (!UPDATE) {
      fail(
          "%s differs. If the change is right, run with -DupdateGolden=true.%n%s",
          path, String.join("\n", differences));
    }
    write(
        (parts[0].stripTrailing() + "\n").stripLeading()
            + ScriptFile.END
            + "\n"
            + text(next, actual));
  }

  private static Map<String, Transcript> parse(String text) {
    Map<String, Transcript> byName = new LinkedHashMap<>();
    for (String block : text.split("\n\n", -1)) {
      var transcript =
          new Transcript(
              block.lines().filter(it -> !it.startsWith("[")).map(Transcript.Line::parse).toList());
      block
          .lines()
          .filter(it -> it.startsWith("["))
          .forEach(it -> byName.put(it.substring(1, it.length() - 1), transcript));
    }
    return byName;
  }

  /** A run shares a transcript only if its real one resembles that, so the next check passes. */
  private static String text(Map<String, Transcript> shown, Map<String, Transcript> actual) {
    Map<Transcript, StringBuilder> headings = new LinkedHashMap<>();
    shown.forEach(
        (name, own) -> {
          var rounded = new Transcript(own.toString().lines().map(Transcript.Line::parse).toList());
          Transcript shared =
              headings.keySet().stream()
                  .filter(it -> it.isClose(actual.getOrDefault(name, own)) || it.equals(rounded))
                  .findFirst()
                  .orElse(rounded);
          headings.computeIfAbsent(shared, _ -> new StringBuilder()).append("[" + name + "]\n");
        });
    List<String> blocks = new ArrayList<>();
    headings.forEach((transcript, names) -> blocks.add(names.toString() + transcript));
    return String.join("\n", blocks);
  }

  private String read() {
    try {
      return Files.exists(path) ? Files.readString(path) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(String text) {
    try {
      Files.writeString(path, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
