package dev.starling.chaos.bench;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * The versions behind the figures of a table. After {@code --merge}, one column may have figures of
 * several versions. Its first figure gives the column's version, and the others get a mark.
 */
record TableVersions(JsonNode results, List<TableRow> rows, List<String> products) {
  private static final String MARK = "‡";

  /** The text of a cell, with the mark if it needs one. */
  String cell(TableRow row, String product) {
    return row.cell(results, product) + (other(row, product).isPresent() ? " " + MARK : "");
  }

  /** A paragraph that names the versions; empty if the results name none. */
  String caption() {
    Set<String> usual = new LinkedHashSet<>();
    Set<String> others = new LinkedHashSet<>();
    for (String product : products) {
      usual(product).ifPresent(usual::add);
      rows.forEach(row -> other(row, product).ifPresent(others::add));
    }
    if (usual.isEmpty()) {
      return "";
    }
    String marked =
        others.isEmpty() ? "" : " %s Measured with %s.".formatted(MARK, String.join(", ", others));
    return "Versions: %s.%s\n\n".formatted(String.join(", ", usual), marked);
  }

  private Optional<String> usual(String product) {
    return rows.stream()
        .flatMap(row -> row.version(results, product).stream())
        .findFirst()
        .filter(version -> !version.isEmpty());
  }

  /** The row of runs counts figures of any version. */
  private Optional<String> other(TableRow row, String product) {
    return row.version(results, product)
        .filter(version -> !row.equals(TableRow.RUNS))
        .filter(version -> usual(product).filter(first -> !first.equals(version)).isPresent());
  }
}
