package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A lab neither joins nor leaves the gate without a change of the table in the README. */
class AcceptanceSetTest {
  private static final Pattern OUTSIDE = Pattern.compile("(?m)^@Tag\\(\"(long|light)\"\\)");
  private static final Pattern NAME = Pattern.compile("`(\\w+IT)`");

  @Test
  void theGateStartsExactlyTheNamedLabs() throws IOException {
    String page = Files.readString(Path.of("README.md"));
    String section = page.split("## The acceptance set", 2)[1].split("\n## ", 2)[0];
    List<String> started = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
      for (Path file : files.filter(it -> it.toString().endsWith("IT.java")).toList()) {
        if (!OUTSIDE.matcher(Files.readString(file)).find()) {
          started.add(file.getFileName().toString().replace(".java", ""));
        }
      }
    }

    assertThat(NAME.matcher(section).results().map(it -> it.group(1)).distinct())
        .as("the acceptance set in chaos-tests/README.md")
        .containsExactlyInAnyOrderElementsOf(started);
  }
}
