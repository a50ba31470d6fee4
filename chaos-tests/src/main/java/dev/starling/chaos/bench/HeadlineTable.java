package dev.starling.chaos.bench;

import dev.starling.chaos.netns.Disturbance;
import dev.starling.chaos.netns.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** What a client sees of each product, as Markdown: the full table, and the README's summary. */
final class HeadlineTable {
  static final String BEGIN = "<!-- bin/bench --table writes the following table -->\n";
  static final String BEGIN_SUMMARY = "<!-- bin/bench --table writes the following summary -->\n";
  static final String END = "<!-- end of the table -->\n";

  /** The rows of the summary, in the order of {@link Summary#PRODUCTS}. */
  private static final List<String> SUMMARY_TITLES =
      List.of(
          "Starling",
          "Starling, short timers",
          "MetalLB",
          "MetalLB, 10 ms",
          "keepalived",
          "keepalived, 10 ms");

  private HeadlineTable() {}

  /** The full table and its caption. A row that no product has a figure for is left out. */
  static String of(JsonNode results) {
    JsonNode titles = results.path("titles");
    List<String> products = titles.propertyStream().map(Map.Entry::getKey).toList();
    List<TableRow> rows =
        allRows(results).stream().filter(row -> isMeasured(row, results, products)).toList();
    TableVersions versions = new TableVersions(results, rows, products);
    StringBuilder out = header(titles.valueStream().map(JsonNode::asString).toList());
    for (TableRow row : rows) {
      out.append(line(row.title(), products.stream().map(each -> versions.cell(row, each))));
    }
    out.append(caption("A time is the median (worst) of its runs.", results))
        .append(versions.caption());
    if (!results.path("connections").isEmpty()) {
      out.append(
          "† A separate run, with Starling's optional `" + ConnectionTrial.SETTING + "`.\n\n");
    }
    return out.toString();
  }

  /** The summary: a row for each product and setting, and one figure in each cell. */
  static String summaryOf(JsonNode results) {
    List<TableRow> figures =
        List.of(
            TableRow.FIRST_CUT_MEDIAN,
            TableRow.STALL,
            TableRow.ROLLOUT,
            TableRow.CPU,
            TableRow.MEMORY);
    TableVersions versions = new TableVersions(results, figures, Summary.PRODUCTS);
    StringBuilder out = header(figures.stream().map(TableRow::title).toList());
    for (int i = 0; i < SUMMARY_TITLES.size(); i++) {
      String product = Summary.PRODUCTS.get(i);
      out.append(
          line(SUMMARY_TITLES.get(i), figures.stream().map(it -> versions.cell(it, product))));
    }
    String times = "The wait is the median of %s.".formatted(runs(figures.getFirst(), results));
    return out.append(caption(times, results)).append(versions.caption()).toString();
  }

  private static boolean isMeasured(TableRow row, JsonNode results, List<String> products) {
    return products.stream().anyMatch(product -> row.runs(results, product) > 0);
  }

  /** The text of {@code page} with the table or the summary between its two marks. */
  static String in(Path page, JsonNode results) {
    String text;
    try {
      text = Files.readString(page);
    } catch (IOException e) {
      throw new LabException("cannot read " + page, e);
    }
    boolean summary = text.contains(BEGIN_SUMMARY);
    String mark = summary ? BEGIN_SUMMARY : BEGIN;
    int begin = text.indexOf(mark);
    int end = text.indexOf(END);
    if (begin < 0 || end < begin) {
      throw new LabException(
          "%s needs the lines %s and %s".formatted(page, mark.strip(), END.strip()));
    }
    return text.substring(0, begin + mark.length())
        + (summary ? summaryOf(results) : of(results))
        + text.substring(end);
  }

  private static List<TableRow> allRows(JsonNode results) {
    List<TableRow> rows =
        new ArrayList<>(
            List.of(
                TableRow.FIRST_CUT,
                TableRow.FIRST_FRAME,
                TableRow.POWER_CUT,
                TableRow.CRASH,
                TableRow.STALL,
                TableRow.ROLLOUT));
    Stream.of(Disturbance.values()).map(TableRow::of).forEach(rows::add);
    Stream.of(ConnectionTrial.values()).map(TableRow::of).forEach(rows::add);
    rows.add(TableRow.falseFailovers(results));
    rows.addAll(
        List.of(TableRow.CPU, TableRow.MEMORY, TableRow.START, TableRow.START_CPU, TableRow.RUNS));
    return rows;
  }

  /** The runs behind the measured cells of a row, as a range if they differ. */
  private static String runs(TableRow row, JsonNode results) {
    IntSummaryStatistics runs =
        Summary.PRODUCTS.stream()
            .mapToInt(product -> row.runs(results, product))
            .filter(count -> count > 0)
            .summaryStatistics();
    if (runs.getCount() == 0) {
      return "no run";
    }
    String from = runs.getMin() == runs.getMax() ? "" : runs.getMin() + " to ";
    return from + runs.getMax() + (runs.getMax() == 1 ? " run" : " runs");
  }

  private static StringBuilder header(List<String> titles) {
    return new StringBuilder("\n")
        .append(line("", titles.stream()))
        .append("|---".repeat(titles.size() + 1))
        .append("|\n");
  }

  private static String line(String title, Stream<String> cells) {
    return Stream.concat(Stream.of(title), cells).collect(Collectors.joining(" | ", "| ", " |\n"));
  }

  private static String caption(String times, JsonNode results) {
    return "\n%s CPU and memory are the mean of %s nodes."
            .formatted(times, results.path("nodes").asInt())
        + " Machine: %s.\n\n".formatted(results.path("machine").asString());
  }
}
