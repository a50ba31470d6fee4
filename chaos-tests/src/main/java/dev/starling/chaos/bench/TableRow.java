package dev.starling.chaos.bench;

import dev.starling.chaos.netns.Disturbance;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * One figure of a table, and how to read it from the JSON of a bench.
 *
 * @param list the JSON list that has the figure
 * @param selects which of a product's entries in that list count
 * @param format makes the cell's text from at least one entry
 */
record TableRow(
    String title,
    String list,
    Predicate<JsonNode> selects,
    Function<List<JsonNode>, String> format) {
  static final TableRow FIRST_CUT =
      times("first power cut: client's wait, ms", BenchFault.FIRSTCUT, "waitMillis");
  static final TableRow FIRST_CUT_MEDIAN =
      new TableRow(
          "power cut: client's wait, ms",
          FIRST_CUT.list,
          FIRST_CUT.selects,
          all -> whole(all.getFirst().at("/waitMillis/p50")));
  static final TableRow FIRST_FRAME =
      times("power cut: first announcement, ms", BenchFault.POWEROFF, "firstFrameMillis");
  static final TableRow POWER_CUT =
      times("power cut: client's wait, ms", BenchFault.POWEROFF, "waitMillis");
  static final TableRow CRASH =
      times("crash of the daemon: client's wait, ms", BenchFault.KILL, "waitMillis");
  static final TableRow STALL = resets("owner's daemon stalls for 1 s", "stalls");
  static final TableRow ROLLOUT = resets("restart of every daemon", "rollouts");
  static final TableRow CPU = idle("CPU at rest, % of a core", "/cpuPercent/mean", "%.1f");
  static final TableRow MEMORY = idle("memory at rest, MiB", "/residentMib/mean", "%,.0f");
  static final TableRow START =
      new TableRow(
          "start of all daemons: first announcement, ms",
          "starts",
          _ -> true,
          all -> medianAndWorst(all.getFirst().path("firstFrameMillis")));
  static final TableRow START_CPU =
      new TableRow(
          "the same: CPU time of a node, ms",
          "starts",
          start -> start.has("cpuMillis"),
          all -> medianAndWorst(all.getFirst().path("cpuMillis")));
  static final TableRow RUNS =
      new TableRow("runs of a power cut and a crash", "cells", _ -> true, ResultsSvg::runs);

  static TableRow of(Disturbance disturbance) {
    return new TableRow(
        NeedlessMoves.title(disturbance),
        "disturbances",
        has("trial", NeedlessMoves.word(disturbance)),
        share("moved", "runs"));
  }

  static TableRow of(ConnectionTrial trial) {
    return new TableRow(
        trial.title + " †", "connections", has("trial", trial.word), share("count", "connections"));
  }

  static TableRow falseFailovers(JsonNode results) {
    String minutes =
        results
            .at("/fullLoad/0/minutes")
            .decimalValue(BigDecimal.ZERO)
            .stripTrailingZeros()
            .toPlainString();
    return new TableRow(
        "false failovers in %s min of full load".formatted(minutes),
        "fullLoad",
        _ -> true,
        all -> all.getFirst().path("falseFailovers").asString());
  }

  String cell(JsonNode results, String product) {
    List<JsonNode> entries = entries(results, product);
    return entries.isEmpty() ? "not measured" : format.apply(entries);
  }

  /** An entry without a number of runs stands for one. */
  int runs(JsonNode results, String product) {
    return entries(results, product).stream().mapToInt(each -> each.path("runs").asInt(1)).sum();
  }

  /** The product's version in this figure. A merged entry names it if the file has another. */
  Optional<String> version(JsonNode results, String product) {
    return entries(results, product).stream()
        .findFirst()
        .map(
            each ->
                each.has("version") ? each.path("version") : results.path("versions").path(product))
        .map(JsonNode::asString);
  }

  private List<JsonNode> entries(JsonNode results, String product) {
    return results.path(list).valueStream().filter(has("product", product).and(selects)).toList();
  }

  private static TableRow times(String title, BenchFault fault, String field) {
    return new TableRow(
        title,
        "cells",
        has("fault", fault.word()).and(cell -> cell.has(field)),
        all -> medianAndWorst(all.getFirst().path(field)));
  }

  private static TableRow resets(String event, String list) {
    return new TableRow(
        event + ": TCP connections reset", list, _ -> true, share("reset", "connections"));
  }

  private static TableRow idle(String title, String pointer, String pattern) {
    return new TableRow(
        title,
        "idle",
        _ -> true,
        all -> {
          double sum = all.stream().mapToDouble(each -> each.at(pointer).asDouble()).sum();
          return String.format(Locale.ROOT, pattern, sum / all.size());
        });
  }

  private static Predicate<JsonNode> has(String field, String value) {
    return entry -> entry.path(field).asString().equals(value);
  }

  private static Function<List<JsonNode>, String> share(String part, String total) {
    return all -> String.format(Locale.ROOT, "%,d of %,d", sum(all, part), sum(all, total));
  }

  private static int sum(List<JsonNode> entries, String field) {
    return entries.stream().mapToInt(each -> each.path(field).asInt()).sum();
  }

  private static String medianAndWorst(JsonNode times) {
    return whole(times.path("p50")) + " (" + whole(times.path("max")) + ")";
  }

  private static String whole(JsonNode number) {
    return number.isNumber() ? String.format(Locale.ROOT, "%,.0f", number.asDouble()) : "no answer";
  }
}
