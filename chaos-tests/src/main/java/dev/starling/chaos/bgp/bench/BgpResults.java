package dev.starling.chaos.bgp.bench;

import dev.starling.chaos.measure.Distribution;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The figures so far, and their table in Markdown. */
final class BgpResults {
  private record Cell(String product, Row row) {}

  private final Map<Cell, List<Double>> values = new HashMap<>();
  private final Map<Cell, String> remarks = new HashMap<>();

  void add(String product, Row row, double value) {
    values.computeIfAbsent(new Cell(product, row), _ -> new ArrayList<>()).add(value);
  }

  /** Sets a text that follows the cell's figures, or stands in their place. */
  void remark(String product, Row row, String text) {
    remarks.put(new Cell(product, row), text);
  }

  String table(List<String> products, List<Row> rows) {
    StringBuilder table = new StringBuilder(line("median (least..most)", "target", products));
    table.append("|---".repeat(products.size() + 2)).append("|\n");
    for (Row row : rows) {
      List<String> cells = products.stream().map(product -> text(new Cell(product, row))).toList();
      table.append(line(row.title + ", " + row.unit, row.target, cells));
    }
    return table.toString();
  }

  private String text(Cell cell) {
    String remark = remarks.get(cell);
    if (!values.containsKey(cell)) {
      return remark == null ? "not measured" : remark;
    }
    Distribution all = Distribution.of(values.get(cell));
    String figures =
        String.format(
            Locale.ROOT, "%,.0f (%,.0f..%,.0f)", all.median(), all.sorted().getFirst(), all.most());
    return remark == null ? figures : figures + "; " + remark;
  }

  private static String line(String title, String target, List<String> cells) {
    return Stream.concat(Stream.of(title, target), cells.stream())
        .collect(Collectors.joining(" | ", "| ", " |\n"));
  }
}
