package dev.starling.chaos.bgp.bench;

import dev.starling.chaos.bgp.BgpFault;
import dev.starling.chaos.bgp.BgpLab;
import dev.starling.chaos.bgp.Detection;
import dev.starling.chaos.bgp.FaultRun;
import dev.starling.chaos.bgp.Speakers;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.measure.KernelCounts;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures the chosen rows for one product. Rows with the same settings share a lab. */
final class BgpBench {
  /** Holds the IPs of the rows that time an announcement. */
  static final String FURTHER_RANGE = "198.18.0.0/16";

  private static final List<String> IPS = List.of(BgpLab.IPV4);
  private static final int NODES = 3;
  private static final int MANY = 1_000;
  private static final int INTERVAL_MILLIS = 5;
  private static final int REST_MILLIS = 5_000;

  /** A fault strikes at a random point between two keepalive messages or heartbeats. */
  private static final int KEEPALIVE_MILLIS = 3_000;

  private static final int HEARTBEATS_MILLIS = 500;

  private final Path home;
  private final Contender product;
  private final List<Row> rows;
  private final int runs;
  private final BgpResults results;
  private final Random random = new Random();

  BgpBench(Path home, Contender product, List<Row> rows, int runs, BgpResults results) {
    this.home = home;
    this.product = product;
    this.rows = rows.stream().filter(row -> product.lacks(row).isEmpty()).toList();
    this.runs = runs;
    this.results = results;
    rows.forEach(
        row -> product.lacks(row).ifPresent(why -> results.remark(product.name(), row, why)));
  }

  void run() {
    List<Double> baseline = rows.contains(Row.MEMORY) ? memoryWithoutBgp() : List.of();
    List<Row> plain = chosen(Row.DRAIN, Row.CHECK, Row.FREEZE, Row.HOLD);
    if (!plain.isEmpty() || rows.contains(Row.MEMORY)) {
      inLab(
          NODES,
          Detection.HOLD,
          (lab, speakers) -> {
            if (rows.contains(Row.MEMORY)) {
              measureMemory(lab, baseline);
            }
            plain.forEach(row -> measureFault(lab, speakers, row));
          });
    }
    for (Row row : chosen(Row.BFD, Row.FAST)) {
      Detection detection = row == Row.BFD ? Detection.BFD : Detection.FAST;
      inLab(NODES, detection, (lab, speakers) -> measureFault(lab, speakers, row));
    }
    List<Row> timed = chosen(Row.PREFIX, Row.PREFIXES);
    if (!timed.isEmpty()) {
      inLab(1, Detection.HOLD, (lab, _) -> timed.forEach(row -> measureAnnouncement(lab, row)));
    }
  }

  private List<Row> chosen(Row... some) {
    return Stream.of(some).filter(rows::contains).toList();
  }

  private void inLab(int nodes, Detection detection, BiConsumer<BgpLab, Speakers> measure) {
    try (BgpLab lab = new BgpLab(home, nodes, Router::bird, IPS)) {
      lab.router().configure(detection.router(lab));
      Speakers speakers = product.start(lab, detection);
      lab.awaitRoutes(IPS, lab.nodes());
      speakers.awaitCalm();
      measure.accept(lab, speakers);
    }
  }

  private void measureFault(BgpLab lab, Speakers speakers, Row row) {
    BgpFault fault =
        switch (row) {
          case DRAIN -> BgpFault.DRAIN;
          case CHECK -> BgpFault.CHECK;
          case FREEZE -> BgpFault.FREEZE;
          default -> BgpFault.POWER;
        };
    for (int run = 0; run < runs; run++) {
      speakers.awaitCalm();
      boolean timer = row == Row.HOLD || row == Row.FREEZE;
      Patience.pause(random.nextInt(timer ? KEEPALIVE_MILLIS : HEARTBEATS_MILLIS));
      FaultRun.Outcome outcome =
          new FaultRun(lab, speakers, IPS, INTERVAL_MILLIS).run(fault, "n1").getFirst();
      switch (fault) {
        case POWER -> add(row, outcome.traffic().gapMillis());
        case FREEZE -> add(row, outcome.removedMillis());
        default -> add(row, outcome.traffic().lost());
      }
    }
  }

  private void measureAnnouncement(BgpLab lab, Row row) {
    List<String> ips =
        IntStream.range(0, row == Row.PREFIX ? 1 : MANY)
            .mapToObj(i -> "198.18.%s.%s".formatted(i / 250, i % 250 + 1))
            .toList();
    for (int run = 0; run < runs; run++) {
      Patience.pause(HEARTBEATS_MILLIS);
      long known = product.announce(ips);
      long routed = lab.router().table().await(ips, List.of(Plan.ipv4Of("n1")), BgpLab.LIMIT);
      // MetalLB's moment is the arrival of a log line, which a fast route can overtake.
      add(row, Math.max(0, Millis.between(known, routed)));
      product.withdraw();
      lab.router().table().await(ips, List.of(), BgpLab.LIMIT);
    }
  }

  private List<Double> memoryWithoutBgp() {
    try (BgpLab lab = new BgpLab(home, NODES, Router::bird, IPS)) {
      if (!product.startWithoutBgp(lab)) {
        return List.of();
      }
      Patience.pause(REST_MILLIS);
      return lab.nodes().stream().map(node -> sum(memory(lab, node))).toList();
    }
  }

  private void measureMemory(BgpLab lab, List<Double> baseline) {
    Patience.pause(REST_MILLIS);
    String remark =
        memory(lab, "n1").entrySet().stream()
            .map(each -> String.format(Locale.ROOT, "%s %.0f", each.getKey(), each.getValue()))
            .collect(Collectors.joining(", ", "all processes: ", ""));
    for (int i = 0; i < baseline.size(); i++) {
      add(Row.MEMORY, sum(memory(lab, lab.nodes().get(i))) - baseline.get(i));
    }
    results.remark(product.name(), Row.MEMORY, baseline.isEmpty() ? "built in; " + remark : remark);
  }

  /** Returns the resident memory of a node's processes in MiB, by their names. */
  private static Map<String, Double> memory(BgpLab lab, String node) {
    Map<String, Double> byName = new TreeMap<>();
    lab.processes(node)
        .forEach(
            (pid, name) -> byName.merge(name, KernelCounts.residentKib(pid) / 1024.0, Double::sum));
    return byName;
  }

  private static double sum(Map<String, Double> memory) {
    return memory.values().stream().mapToDouble(Double::doubleValue).sum();
  }

  private void add(Row row, double value) {
    results.add(product.name(), row, value);
    System.out.printf(
        Locale.ROOT, "%s, %s: %.1f %s%n", product.name(), row.word(), value, row.unit);
  }
}
