package dev.starling.chaos.bench;

import com.fasterxml.jackson.databind.JsonNode;
import dev.starling.chaos.netns.Disturbance;
import dev.starling.chaos.netns.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a client sees of each product, as a Markdown table made from the JSON of one run. */
final class HeadlineTable {
  static final String BEGIN = "<!-- bin/bench --table writes the following table -->\n";
  static final String END = "<!-- end of the table -->\n";

  private final JsonNode results;
  private final List<String> products;
  private final StringBuilder out = new StringBuilder();

  private HeadlineTable(JsonNode results) {
    this.results = results;
    this.products = results.path("titles").propertyStream().map(each -> each.getKey()).toList();
  }

  /** The table and its caption. A row that no product has a figure for is left out. */
  static String of(JsonNode results) {
    return new HeadlineTable(results).write();
  }

  /** The text of {@code page} with the table of {@code results} between its two marks. */
  static String in(Path page, JsonNode results) {
    String text;
    try {
      text = Files.readString(page);
    } catch (IOException e) {
      throw new LabException("cannot read " + page, e);
    }
    int begin = text.indexOf(BEGIN);
    int end = text.indexOf(END);
    if (begin < 0 || end < begin) {
      throw new LabException(
          "%s needs the lines %s and %s".formatted(page, BEGIN.strip(), END.strip()));
    }
    return text.substring(0, begin + BEGIN.length()) + of(results) + text.substring(end);
  }

  private String write() {
    out.append('\n');
    line("", products.stream().map(name -> results.path("titles").path(name).asText()));
    out.append("|---".repeat(products.size() + 1)).append("|\n");
    times("power cut: first announcement, ms", BenchFault.POWEROFF, "firstFrameMillis");
    times("power cut: client's wait, ms", BenchFault.POWEROFF, "waitMillis");
    times("crash of the daemon: client's wait, ms", BenchFault.KILL, "waitMillis");
    resets("owner's daemon stalls for 1 s", "stalls");
    resets("restart of every daemon", "rollouts");
    Stream.of(Disturbance.values()).forEach(this::needlessMoves);
    for (ConnectionTrial trial : ConnectionTrial.values()) {
      row(
          trial.title + " †",
          name ->
              entries("connections", name)
                  .filter(each -> each.path("trial").asText().equals(trial.word))
                  .findAny(),
          each -> each.path("count").asText() + " of " + each.path("connections").asText());
    }
    row(
        "false failovers in %s minutes of full load".formatted(first("fullLoad", "minutes")),
        name -> entries("fullLoad", name).findFirst(),
        each -> each.path("falseFailovers").asText());
    row(
        "CPU at rest, % of a core",
        name -> entries("idle", name).findFirst(),
        each -> String.format(Locale.ROOT, "%.1f", each.at("/cpuPercent/mean").asDouble()));
    row(
        "memory at rest, MiB",
        name -> entries("idle", name).findFirst(),
        each -> whole(each.at("/residentMib/mean")));
    row(
        "start of all daemons: first announcement, ms",
        name -> entries("starts", name).findFirst(),
        each -> medianAndWorst(each.path("firstFrameMillis")));
    row(
        "runs of each fault",
        name -> entries("cells", name).findFirst(),
        each -> ResultsSvg.runs(entries("cells", each.path("product").asText()).toList()));
    out.append(
        String.format(
            Locale.ROOT,
            "\nA time is the median (worst) of its runs. CPU and memory are the mean of %d nodes."
                + " Machine: %s.\n\n",
            results.path("nodes").asInt(),
            results.path("machine").asText()));
    if (!results.path("connections").isEmpty()) {
      out.append(
          "† A separate run, with Starling's optional `" + ConnectionTrial.SETTING + "`.\n\n");
    }
    return out.toString();
  }

  private void times(String title, BenchFault fault, String field) {
    row(
        title,
        name ->
            entries("cells", name)
                .filter(cell -> cell.path("fault").asText().equals(fault.word()) && cell.has(field))
                .findAny(),
        cell -> medianAndWorst(cell.path(field)));
  }

  private void resets(String event, String list) {
    row(
        event + ": TCP connections reset",
        name -> entries(list, name).findFirst(),
        each -> each.path("reset").asText() + " of " + each.path("connections").asText());
  }

  private void needlessMoves(Disturbance disturbance) {
    row(
        NeedlessMoves.title(disturbance),
        name ->
            entries("disturbances", name)
                .filter(each -> each.path("trial").asText().equals(NeedlessMoves.word(disturbance)))
                .findAny(),
        each -> each.path("moved").asText() + " of " + each.path("runs").asText());
  }

  private static String medianAndWorst(JsonNode times) {
    return whole(times.path("p50")) + " (" + whole(times.path("max")) + ")";
  }

  private void row(
      String title, Function<String, Optional<JsonNode>> entry, Function<JsonNode, String> text) {
    List<Optional<JsonNode>> found = products.stream().map(entry).toList();
    if (found.stream().anyMatch(Optional::isPresent)) {
      line(title, found.stream().map(each -> each.map(text).orElse("not measured")));
    }
  }

  private void line(String title, Stream<String> cells) {
    out.append(
            Stream.concat(Stream.of(title), cells).collect(Collectors.joining(" | ", "| ", " |")))
        .append('\n');
  }

  private Stream<JsonNode> entries(String list, String product) {
    return results
        .path(list)
        .valueStream()
        .filter(each -> each.path("product").asText().equals(product));
  }

  private String first(String list, String field) {
    return results
        .path(list)
        .path(0)
        .path(field)
        .decimalValue()
        .stripTrailingZeros()
        .toPlainString();
  }

  private static String whole(JsonNode number) {
    return number.isNumber() ? String.format(Locale.ROOT, "%,.0f", number.asDouble()) : "no answer";
  }
}
