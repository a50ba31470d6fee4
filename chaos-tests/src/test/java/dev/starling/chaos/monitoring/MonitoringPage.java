package dev.starling.chaos.monitoring;

import dev.starling.chaos.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The parts of docs/guides/monitoring.md that the tests run. */
final class MonitoringPage {
  private static final Pattern QUERY = Pattern.compile("`([^`]*starling_[^`]*)`");
  private static final Pattern VALUE = Pattern.compile("`(\"\\w+\")`");

  private MonitoringPage() {}

  static String text() throws IOException {
    return Files.readString(Needs.home().resolve("docs/guides/monitoring.md"));
  }

  /** Returns the first code block that contains {@code word}. */
  static String block(String word) throws IOException {
    return Pattern.compile("(?s)```\\w*\n(.*?)```")
        .matcher(text())
        .results()
        .map(block -> block.group(1))
        .filter(block -> block.contains(word))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the expressions that replace MetalLB's metrics. */
  static List<String> replacements() throws IOException {
    return text()
        .lines()
        .filter(line -> line.startsWith("| `metallb_"))
        .flatMap(MonitoringPage::queries)
        .map(query -> query.replace("\\|", "|"))
        .toList();
  }

  /** A row of BGP or BFD lists further values for the first label of its query. */
  private static Stream<String> queries(String row) {
    List<String> queries = QUERY.matcher(row).results().map(it -> it.group(1)).toList();
    Stream<String> variants =
        VALUE
            .matcher(row.startsWith("| `metallb_b") ? row : "")
            .results()
            .map(value -> queries.getFirst().replaceFirst("\"\\w+\"", value.group(1)));
    return Stream.concat(queries.stream(), variants);
  }
}
