package dev.starling.chaos.kube.bench;

import dev.starling.chaos.measure.Distribution;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The figures so far, and their table in Markdown. */
final class AssignResults {
  private enum Row {
    FIRST("Service created, to first announcement, ms: median (least..most)", "250, and ahead"),
    CREATED("{burst} Services at once: all created, s", ""),
    ASSIGNED("the same: all assigned, s", "no slower"),
    ANNOUNCED("the same: all announced, s", "no slower"),
    BURST_REQUESTS("the same: API requests until then", ""),
    REST("API requests in {rest} s at rest, with {services} Services", "watches only"),
    MEMORY("memory of each process with {services} Services, MiB", ""),
    ADDED("added by assignment, MiB: most on one machine (all machines)", "10");

    final String title;
    final String target;

    Row(String title, String target) {
      this.title = title;
      this.target = target;
    }
  }

  private record Cell(String product, Row row) {}

  private final AssignBench.Sizes sizes;
  private final Consumer<String> progress;
  private final Map<Cell, String> cells = new HashMap<>();

  /** {@code progress} gets a line for each figure when it is measured. */
  AssignResults(AssignBench.Sizes sizes, Consumer<String> progress) {
    this.sizes = sizes;
    this.progress = progress;
  }

  void firstAnnouncement(String product, List<Double> millis) {
    Distribution all = Distribution.of(millis);
    String range = whole(all.sorted().getFirst()) + ".." + whole(all.most());
    put(product, Row.FIRST, whole(all.median()) + " (" + range + ")");
  }

  void burst(String product, Services.Times times, SortedMap<String, Integer> requests) {
    put(product, Row.CREATED, tenths(times.created() / 1000));
    put(product, Row.ASSIGNED, tenths(times.assigned() / 1000));
    put(product, Row.ANNOUNCED, tenths(times.announced() / 1000));
    put(product, Row.BURST_REQUESTS, counts(requests));
  }

  void atRest(String product, SortedMap<String, Integer> requests) {
    put(product, Row.REST, counts(requests));
  }

  void memory(String product, List<Double> mib) {
    put(
        product,
        Row.MEMORY,
        mib.stream().map(AssignResults::whole).collect(Collectors.joining(", ")));
  }

  /**
   * Takes the memory of each process with and without assignment. Any speaker may be the leader, so
   * the speakers are paired by size. A further process counts in full.
   */
  void addedMemory(String product, List<Double> with, List<Double> without) {
    List<Double> speakers = with.subList(0, without.size()).stream().sorted().toList();
    List<Double> before = without.stream().sorted().toList();
    List<Double> added = new ArrayList<>(with.subList(without.size(), with.size()));
    for (int i = 0; i < before.size(); i++) {
      added.add(speakers.get(i) - before.get(i));
    }
    double sum = added.stream().mapToDouble(Double::doubleValue).sum();
    put(product, Row.ADDED, tenths(Collections.max(added)) + " (" + tenths(sum) + ")");
  }

  String table(List<String> products) {
    List<String> lines = new ArrayList<>();
    lines.add("| | target | " + String.join(" | ", products) + " |");
    lines.add("|---".repeat(products.size() + 2) + "|");
    for (Row row : Row.values()) {
      String figures =
          products.stream()
              .map(product -> cells.getOrDefault(new Cell(product, row), "not measured"))
              .collect(Collectors.joining(" | "));
      lines.add("| %s | %s | %s |".formatted(title(row), row.target, figures));
    }
    return String.join("\n", lines) + "\n";
  }

  private void put(String product, Row row, String text) {
    cells.put(new Cell(product, row), text);
    progress.accept(product + ": " + title(row) + ": " + text);
  }

  private String title(Row row) {
    return row.title
        .replace("{burst}", whole(sizes.burst()))
        .replace("{services}", whole(sizes.services()))
        .replace("{rest}", whole(sizes.restSeconds()));
  }

  private static String counts(SortedMap<String, Integer> requests) {
    return requests.isEmpty()
        ? "none"
        : requests.entrySet().stream()
            .map(each -> whole(each.getValue()) + " " + each.getKey())
            .collect(Collectors.joining("; "));
  }

  private static String whole(double value) {
    return String.format(Locale.ROOT, "%,.0f", value);
  }

  private static String tenths(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }
}
