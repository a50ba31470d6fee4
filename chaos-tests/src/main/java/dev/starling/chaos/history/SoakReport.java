package dev.starling.chaos.history;

import dev.starling.chaos.history.judge.Episode;
import dev.starling.chaos.history.judge.ExcuseTable;
import dev.starling.chaos.history.judge.Observations;
import dev.starling.chaos.history.judge.Round;
import dev.starling.chaos.measure.Distribution;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Collects the figures of a soak, and gives them as text and as JSON. */
final class SoakReport {
  private static final String FAULT_ROW = "  %-12s %6s %9s %8s %8s %8s %10s %11s";
  private static final String LIFE_ROW = "  %-4s %8s %23s %13s %9s %9s %9s";

  private record Row(
      String kind, Round round, long lost, long lostInCalm, long contested, double steadyMillis) {}

  private final long seed;
  private final int nodes;
  private final List<Row> rows = new ArrayList<>();
  private final List<Vitals> vitals;
  private final ExcuseTable excuses = new ExcuseTable();
  private double minutes;
  private boolean failed;

  SoakReport(long seed, int nodes, List<Vitals> atStart) {
    this.seed = seed;
    this.nodes = nodes;
    this.vitals = new ArrayList<>(atStart);
  }

  /** Adds a round that has ended {@code seconds} after the start, and returns a line about it. */
  String add(Performance.Result result, List<Vitals> after, double seconds) {
    Observations seen = result.seen();
    Round round = seen.round().orElseThrow();
    List<Step> steps = result.outcome().history().steps();
    double undone = seen.episodes().stream().mapToDouble(Episode::to).max().orElse(0);
    Row row =
        new Row(
            steps.size() == 1 ? word(steps.getFirst().kind()) : "two at once",
            round,
            seen.lost(0, round.steady()),
            seen.lost(round.steady(), seen.end()),
            seen.ips().stream().mapToLong(ip -> seen.contested(ip).size()).sum(),
            Math.rint((round.steady() - undone) * 1_000));
    rows.add(row);
    vitals.addAll(after);
    excuses.addAll(result.excuses());
    minutes = seconds / 60;
    failed |= !result.outcome().passed();
    String faults =
        steps.stream()
            .map(it -> word(it.kind()) + " " + it.target() + " " + tenths(it.seconds()) + " s")
            .collect(Collectors.joining(", with "));
    return "%7s s  %4s  %-58s  takeover %-15s lost %4s  steady after %5s s  core %4s ms"
            .formatted(
                tenths(seconds),
                rows.size(),
                faults,
                round.takeoverMillis(),
                row.lost(),
                tenths(row.steadyMillis() / 1_000),
                tenths(round.coreWaitMillis()))
        + (row.contested() == 0 ? "" : "  two answers " + row.contested())
        + (row.lostInCalm() == 0 ? "" : "  lost in calm " + row.lostInCalm());
  }

  /** Whether every round passed, and no speaker has grown. */
  boolean passed() {
    return !failed && growth().isEmpty();
  }

  String text() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%nSeed %s, %s nodes, %s minutes, %s rounds."
            .formatted(seed, nodes, tenths(minutes), rows.size()));
    lines.add("Milliseconds from the fault to another node's first frame:");
    lines.add(
        FAULT_ROW.formatted(
            "fault", "rounds", "takeovers", "median", "p99", "max", "lost, most", "steady, max"));
    byKind().forEach((kind, of) -> lines.add(line(kind, of)));
    lines.add("Questions that two nodes answered: " + (contested(false) + contested(true)));
    lines.add("Probes lost in calm: " + rows.stream().mapToLong(Row::lostInCalm).sum());
    lines.add("Most bytes of log in a round: " + (long) most(rows, row -> row.round().logBytes()));
    lines.add("Mean wait for a core in the worst round: " + tenths(coreWaits().most()) + " ms");
    lines.add(excuses.toString());
    lines.add("The longest life of each node's speaker:");
    lines.add(
        LIFE_ROW.formatted(
            "node",
            "minutes",
            "MiB first/last/most",
            "KiB a minute",
            "threads",
            "files",
            "sockets"));
    longest().values().forEach(life -> lines.add(line(life)));
    growth().forEach(growth -> lines.add("Violated: " + growth));
    lines.add(passed() ? "All held." : "Not all held.");
    return String.join("\n", lines);
  }

  ObjectNode tree() {
    ObjectNode root = JsonNodeFactory.instance.objectNode();
    root.put("seed", seed).put("nodes", nodes).put("minutes", minutes).put("rounds", rows.size());
    root.put("contestedQuestions", contested(false));
    root.put("starvedRounds", rows.stream().filter(row -> row.round().starved()).count());
    root.put("contestedQuestionsInStarvedRounds", contested(true));
    root.put("lostInCalm", rows.stream().mapToLong(Row::lostInCalm).sum());
    root.put("coreWaitMillisMedian", coreWaits().median());
    root.put("coreWaitMillisMost", coreWaits().most());
    ObjectNode faults = root.putObject("faults");
    byKind().forEach((kind, of) -> put(faults.putObject(kind), of));
    ObjectNode speakers = root.putObject("speakers");
    longest().forEach((node, life) -> put(speakers.putObject(node), life));
    return root;
  }

  /** The released name of a fault in the JSON report. */
  static String word(Kind kind) {
    return switch (kind) {
      case CRASH -> "kill";
      case POWER -> "power-off";
      case STOP -> "restart";
      case STALL -> "freeze";
      case CABLE -> "cut";
      case LINK -> "link-down";
      default -> kind.word();
    };
  }

  private static String line(String kind, List<Row> of) {
    Distribution takeovers = takeovers(of);
    return FAULT_ROW.formatted(
        kind,
        of.size(),
        takeovers.count(),
        tenths(takeovers.percentile(50)),
        tenths(takeovers.percentile(99)),
        tenths(takeovers.max()),
        (long) most(of, Row::lost),
        tenths(most(of, Row::steadyMillis) / 1_000) + " s");
  }

  private static String line(Life life) {
    return LIFE_ROW.formatted(
        life.node(),
        tenths(life.minutes()),
        Stream.of(life.first().residentKib(), life.last().residentKib(), life.mostKib())
            .map(kib -> tenths(kib / 1024.0))
            .collect(Collectors.joining("/")),
        tenths(life.slopeKibPerMinute()),
        life.first().threads() + "/" + life.last().threads(),
        life.first().files() + "/" + life.last().files(),
        life.first().sockets() + "/" + life.last().sockets());
  }

  private static void put(ObjectNode object, List<Row> of) {
    Distribution takeovers = takeovers(of);
    object.put("rounds", of.size()).put("takeovers", takeovers.count());
    object.put("lostProbesMost", (long) most(of, Row::lost));
    object.put("steadyMillisMost", most(of, Row::steadyMillis));
    ObjectNode millis = object.putObject("takeoverMillis").put("p50", takeovers.percentile(50));
    millis.put("p99", takeovers.percentile(99)).put("max", takeovers.max());
  }

  private static void put(ObjectNode object, Life life) {
    object.put("minutes", life.minutes()).put("slopeKibPerMinute", life.slopeKibPerMinute());
    put(object.putObject("first"), life.first());
    put(object.putObject("last"), life.last());
    object.put("mostKib", life.mostKib());
  }

  private static void put(ObjectNode object, Vitals vitals) {
    object.put("residentKib", vitals.residentKib()).put("threads", vitals.threads());
    object.put("files", vitals.files()).put("sockets", vitals.sockets());
  }

  private List<String> growth() {
    return Life.of(vitals).stream().flatMap(life -> life.growth().stream()).toList();
  }

  private Map<String, List<Row>> byKind() {
    return new TreeMap<>(rows.stream().collect(Collectors.groupingBy(Row::kind)));
  }

  private long contested(boolean starved) {
    return rows.stream()
        .mapToLong(it -> it.round().starved() == starved ? it.contested() : 0)
        .sum();
  }

  private Distribution coreWaits() {
    return Distribution.of(rows.stream().map(row -> row.round().coreWaitMillis()).toList());
  }

  private Map<String, Life> longest() {
    Map<String, Life> found = new TreeMap<>();
    for (Life life : Life.of(vitals)) {
      found.merge(life.node(), life, (a, b) -> a.minutes() >= b.minutes() ? a : b);
    }
    return found;
  }

  private static Distribution takeovers(List<Row> of) {
    return Distribution.of(
        of.stream().flatMap(it -> it.round().takeoverMillis().stream()).toList());
  }

  private static double most(List<Row> of, ToDoubleFunction<Row> figure) {
    return of.stream().mapToDouble(figure).max().orElse(0);
  }

  private static String tenths(@Nullable Double figure) {
    return figure == null ? "-" : String.format(Locale.ROOT, "%.1f", figure);
  }
}
