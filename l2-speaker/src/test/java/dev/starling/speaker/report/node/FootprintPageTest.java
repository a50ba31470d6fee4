package dev.starling.speaker.report.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.netfilter.footprint.Footprint;
import dev.starling.settings.PageTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class FootprintPageTest {
  @Test
  void theReferenceListsEachChange() throws IOException {
    String source =
        Files.readString(
            Path.of("../netfilter/src/main/java/dev/starling/netfilter/footprint/Footprint.java"));
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("feature", "change", "outlasts its speaker"));
    Matcher entry =
        Pattern.compile("/\\*\\*[\\s*]+([^*\\n]+): ([^*\\n]+)\\s+\\*/\\s+([A-Z_]+)\\(")
            .matcher(source);
    while (entry.find()) {
      List<String> needs =
          Footprint.valueOf(entry.group(3)).needs.stream().map(it -> it.text).toList();
      rows.add(
          List.of(
              entry.group(1), entry.group(2), needs.isEmpty() ? "no" : String.join("; ", needs)));
    }
    assertThat(rows).hasSize(Footprint.values().length + 1);
    PageTable.check("host-changes", rows);
  }
}
