package dev.starling.speaker.serve.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class LogEventsPageTest {
  /** The forms in which the sources name an event. */
  private static final Pattern EVENT =
      Pattern.compile(
          "(?:addKeyValue\\(\"event\", |new Draft\\(|_EVENT = |(?=\"dead-node-)"
              + "|(?=\"[a-z-]+\",\\s+Level\\.))\"([a-z-]+)\"");

  private static final Pattern WRITE_NOTE = Pattern.compile("_ -> \"([a-z-]+)\";");

  @Test
  void thePageHasEveryEvent() throws IOException {
    List<String> events = new ArrayList<>();
    for (String module : List.of("frr", "kube", "l2-speaker")) {
      try (var files = Files.walk(Path.of("..", module, "src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Pattern form = file.endsWith("WriteNote.java") ? WRITE_NOTE : EVENT;
          form.matcher(Files.readString(file)).results().forEach(it -> events.add(it.group(1)));
        }
      }
    }
    String page = Files.readString(Path.of("../docs/reference/status.md"));
    String section = page.substring(page.indexOf("## Log events"));
    assertThat(events)
        .contains("claimed", "bfd-up", "key-rotated", "dead-node-skipped")
        .allMatch(event -> section.contains("`" + event + "`"));
  }
}
