package dev.starling.chaos.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The figures of this build over those of the last release, where one run has measured both. */
final class Ratios {
  /** For a product of this build, the last release with the same settings. */
  static final Map<String, String> BASELINES =
      Map.of(
          "starling-package", "starling-baseline",
          "starling-fast", "starling-fast-baseline",
          "starling-kubernetes", "starling-kubernetes-baseline");

  private final Results results;
  private final List<String> lines = new ArrayList<>();

  private Ratios(Results results) {
    this.results = results;
  }

  /** A table for a person; empty if no figure has a counterpart. */
  static List<String> lines(Results results) {
    Ratios ratios = new Ratios(results);
    for (String product : results.products()) {
      String baseline = BASELINES.get(product);
      if (baseline != null) {
        ratios.compare(product, baseline);
      }
    }
    return ratios.lines;
  }

  private void compare(String product, String baseline) {
    for (BenchFault fault : results.faults()) {
      add(product, baseline, fault.word() + ": median wait, ms", each -> medianWait(each, fault));
    }
    add(
        product,
        baseline,
        "CPU at rest, % of a core",
        each -> idle(each, Cost.PerNode::cpuPercent));
    add(product, baseline, "memory at rest, MiB", each -> idle(each, Cost.PerNode::residentMib));
    add(product, baseline, "start: median CPU time, ms", this::startCpu);
  }

  private void add(
      String product, String baseline, String title, Function<String, Optional<Double>> figure) {
    Optional<Double> now = figure.apply(product);
    Optional<Double> then = figure.apply(baseline).filter(value -> value > 0);
    if (now.isEmpty() || then.isEmpty()) {
      return;
    }
    if (lines.isEmpty()) {
      lines.add("");
      lines.add("%-60s%12s%14s%8s".formatted("", "this build", "last release", "ratio"));
    }
    lines.add(
        String.format(
            Locale.ROOT,
            "%-30s%-30s%12.2f%14.2f%8.2f",
            product,
            title,
            now.get(),
            then.get(),
            now.get() / then.get()));
  }

  private Optional<Double> medianWait(String product, BenchFault fault) {
    return Optional.of(results.cell(product, fault))
        .filter(cell -> cell.runs() > 0)
        .map(cell -> cell.waitMillis().percentile(50));
  }

  private Optional<Double> idle(String product, ToDoubleFunction<Cost.PerNode> figure) {
    return results.costs().stream()
        .filter(cost -> cost.product().equals(product))
        .findFirst()
        .map(cost -> cost.mean(figure));
  }

  private Optional<Double> startCpu(String product) {
    return results.startsByProduct().stream()
        .filter(start -> start.product().equals(product))
        .findFirst()
        .map(start -> start.cpuTimes().percentile(50));
  }
}
