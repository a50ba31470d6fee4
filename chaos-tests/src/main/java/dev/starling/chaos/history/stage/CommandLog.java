package dev.starling.chaos.history.stage;

import dev.starling.chaos.history.judge.CommandRun;
import dev.starling.chaos.netns.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** The file to which the database's {@code onClaim} and {@code onRelease} append a line each. */
final class CommandLog {
  private static final int FIELDS = 5;

  private final Path file;

  CommandLog(Path file) {
    this.file = file;
    append("");
  }

  /** The value of both settings. */
  String command() {
    String line = "$(date \"+%s %N\") $STARLING_NODE $STARLING_EVENT $STARLING_REASON";
    return "[/bin/sh, -c, 'echo " + line + " >>" + file + "']";
  }

  /** A host without power runs no command, but its database is no primary either. */
  void notePowerCut(String host) {
    Instant now = Instant.now();
    append("%s %s %s release power-cut\n".formatted(now.getEpochSecond(), now.getNano(), host));
  }

  List<CommandRun> runs(Stopwatch clock) {
    try {
      return Files.readAllLines(file).stream()
          .map(line -> List.of(line.split(" ", -1)))
          .filter(words -> words.size() == FIELDS)
          .map(words -> run(words, clock))
          .sorted(Comparator.comparingDouble(CommandRun::at))
          .toList();
    } catch (IOException e) {
      throw new LabException("cannot read " + file, e);
    }
  }

  private static CommandRun run(List<String> words, Stopwatch clock) {
    Instant at = Instant.ofEpochSecond(Long.parseLong(words.get(0)), Long.parseLong(words.get(1)));
    return new CommandRun(
        clock.atWallTime(at), words.get(2), words.get(3).equals("claim"), words.get(4));
  }

  private void append(String text) {
    try {
      Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new LabException("cannot write " + file, e);
    }
  }
}
