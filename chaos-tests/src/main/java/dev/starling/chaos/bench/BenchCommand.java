package dev.starling.chaos.bench;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.show.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code bin/bench}: Starling beside other products, in the same network with the same faults. */
@Command(
    name = "bin/bench",
    sortOptions = false,
    description = {
      "Gives several products the same faults in the same network, in alternation, and tells how"
          + " long a client had to wait.",
      "Needs root (it asks for it) and leaves nothing behind."
    },
    footer = {"", "Exit code: 0 all measured, 1 the bench failed, 2 wrong options."})
public final class BenchCommand implements Callable<Integer> {
  private static final double MINUTES_MAX = 60;

  @Option(
      names = "--runs",
      defaultValue = "30",
      paramLabel = "N",
      description = "How often each fault with each product (default: ${DEFAULT-VALUE}).")
  private int runs;

  @Option(
      names = "--product",
      paramLabel = "NAME",
      description =
          "A file of chaos-tests/bench/products, without its ending. Repeatable (default: those that need"
              + " only their nodes).")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--fault",
      paramLabel = "NAME",
      description =
          "kill, poweroff, cut, freeze, oneway, sigterm, return, app or firstcut. Repeatable"
              + " (default: each but firstcut).")
  private List<BenchFault> faults = new ArrayList<>();

  @Option(
      names = "--nodes",
      defaultValue = "5",
      paramLabel = "2..9",
      description = "On how many nodes (default: ${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--rest-minutes",
      defaultValue = "2",
      paramLabel = "M",
      description =
          "How long after their start the products count as idle, 60 at most"
              + " (default: ${DEFAULT-VALUE}).")
  private double restMinutes;

  @Option(
      names = "--load-minutes",
      defaultValue = "5",
      paramLabel = "M",
      description =
          "How long at full load, 60 at most; 0 leaves it out (default: ${DEFAULT-VALUE}).")
  private double loadMinutes;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Write the figures to this file, after each round those that there are.")
  private @Nullable Path json;

  @Option(
      names = "--merge",
      description =
          "Keep the figures of the --json file that this run does not measure, also in --svg.")
  private boolean merge;

  @Option(names = "--svg", paramLabel = "FILE", description = "Draw the figures into this file.")
  private @Nullable Path svg;

  @Option(
      names = "--table",
      paramLabel = "FILE",
      description = "Replace the marked table in this Markdown file. Repeatable.")
  private List<Path> tables = new ArrayList<>();

  @Option(
      names = "--headline",
      description =
          "Measure the full table, with as many runs as fit into --limit-minutes. A product"
              + " that fails is left out.")
  private boolean headline;

  @Option(
      names = "--summary",
      description = "Measure only the figures of the README's table, with --runs of each fault.")
  private boolean summary;

  @Option(
      names = "--first-cuts",
      description = "Measure only the rest, and --runs starts with their first power cut.")
  private boolean firstCuts;

  @Option(names = "--ipv6", description = "With --first-cuts: the service IP is an IPv6 address.")
  private boolean ipv6;

  @Option(
      names = "--baseline",
      description =
          "Measure only the faults, with this build and with the last release. With --summary, add"
              + " the last release to that run.")
  private boolean baseline;

  @Option(
      names = "--connections",
      description = "Measure only what moves do to open TCP connections, once with each product.")
  private boolean connections;

  @Option(
      names = "--disturbances",
      description =
          "Measure only in how many of --runs a firewall reload and a switch pause move the IP.")
  private boolean disturbances;

  @Option(
      names = "--limit-minutes",
      defaultValue = "35",
      paramLabel = "M",
      description = "When --headline ends at the latest (default: ${DEFAULT-VALUE}).")
  private double limitMinutes;

  @Option(
      names = "--logs",
      paramLabel = "FOLDER",
      description = "Keep what the products print, a file for each network and node.")
  private @Nullable Path logs;

  private final Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
  private volatile boolean interrupted;
  private volatile @Nullable EarlierResults earlier;

  /** Runs the command; the exit code is the process's. */
  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new BenchCommand())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() {
    if (runs < 0 || nodes < 2 || nodes > 9) {
      System.err.println("--nodes is from 2 to 9 and --runs at least 0; see bin/bench --help");
      return 2;
    }
    if (Math.min(restMinutes, loadMinutes) < 0
        || Math.max(restMinutes, loadMinutes) > MINUTES_MAX) {
      System.err.println(
          "--rest-minutes and --load-minutes are from 0 to 60; see bin/bench --help");
      return 2;
    }
    if (merge && json == null) {
      System.err.println("--merge needs --json with the earlier figures; see bin/bench --help");
      return 2;
    }
    if (headline && (merge || !faults.isEmpty() || !course().faultTime().isPositive())) {
      System.err.println(
          "--headline takes no --merge and no --fault, and needs --limit-minutes above 8 plus"
              + " three times those of rest and load; see bin/bench --help");
      return 2;
    }
    if (modes() > 1 || (modes() == 1 && !faults.isEmpty())) {
      System.err.println(
          "choose one of --headline, --summary, --first-cuts, --connections, --disturbances and"
              + " --fault; see bin/bench --help");
      return 2;
    }
    if (ipv6 && (!firstCuts || merge)) {
      System.err.println("--ipv6 needs --first-cuts, and takes no --merge; see bin/bench --help");
      return 2;
    }
    if (runs < 1 && (summary || firstCuts || disturbances || baseline)) {
      System.err.println("this benchmark needs a run; see bin/bench --help");
      return 2;
    }
    if (baseline && ((measuresATable() && !summary) || !names.isEmpty())) {
      System.err.println(
          "--baseline takes no --product, and of the other benchmarks only --summary; see"
              + " bin/bench --help");
      return 2;
    }
    try {
      earlier = merge && json != null ? EarlierResults.read(json, nodes) : null;
      // A missing mark is to fail now, not after the measurements.
      tables.forEach(page -> HeadlineTable.in(page, MissingNode.getInstance()));
      return run(products());
    } catch (LabException e) {
      if (!interrupted) {
        System.err.println("bin/bench: " + e.getMessage());
      }
      return 1;
    }
  }

  private boolean measuresATable() {
    return modes() > 0;
  }

  private long modes() {
    return Stream.of(headline, summary, firstCuts, connections, disturbances)
        .filter(chosen -> chosen)
        .count();
  }

  private Headline course() {
    return new Headline(Headline.minutes(limitMinutes), runs, restMinutes, loadMinutes);
  }

  private List<Product> products() {
    if (names.isEmpty() && !baseline && !measuresATable()) {
      return Product.usual(home);
    }
    return (names.isEmpty() ? usualNames() : names)
        .stream().distinct().map(name -> Product.of(home, name)).toList();
  }

  private List<String> usualNames() {
    if (firstCuts) {
      return List.of(Summary.FAST_STARLING, Summary.FAST_KEEPALIVED);
    }
    if (!baseline) {
      return Headline.PRODUCTS;
    }
    return summary
        ? Stream.concat(Headline.PRODUCTS.stream(), Summary.BASELINES.stream()).toList()
        : List.of(Summary.STARLING, "starling-baseline");
  }

  private int run(List<Product> products) {
    try (Bench bench = new Bench(home, nodes, products, BenchCommand::say)) {
      Thread hook = new Thread(() -> interrupt(bench), "interrupt");
      Runtime.getRuntime().addShutdownHook(hook);
      if (logs != null) {
        bench.keepLogs(make(logs));
      }
      try {
        if (ipv6) {
          useIpv6(bench, products);
        }
        if (headline) {
          exitAfter(course().limit());
          course().run(bench, home, products, () -> save(bench));
        } else if (summary) {
          new Summary(runs, restMinutes).run(bench, home, products, () -> save(bench));
        } else if (firstCuts) {
          SideBySide course = new SideBySide(restMinutes, 0, List.of(), runs);
          bench.sideBySide(course, List.of(), () -> save(bench));
        } else if (connections) {
          for (Product product : products) {
            say(product.title(home));
            bench.connections(product, Bed.Purpose.CONNECTIONS);
            save(bench);
          }
        } else if (disturbances) {
          for (Product product : products) {
            say(product.title(home));
            bench.disturbances(product, runs);
            save(bench);
          }
        } else {
          rounds(bench, products);
        }
      } finally {
        remove(hook);
        if (!interrupted) {
          finish(bench);
        }
      }
      boolean incomplete =
          measuresATable()
              ? !bench.results().failures().isEmpty()
              : !merge && !baseline && bench.results().costs().size() < products.size();
      return incomplete ? 1 : 0;
    }
  }

  private void useIpv6(Bench bench, List<Product> products) {
    if (products.stream().anyMatch(product -> product.hasBeside(home))) {
      throw new LabException("--ipv6 takes no product on Kubernetes");
    }
    bench.useIpv6();
  }

  private void rounds(Bench bench, List<Product> products) {
    Set<BenchFault> wanted =
        faults.isEmpty()
            ? EnumSet.complementOf(EnumSet.of(BenchFault.FIRSTCUT))
            : EnumSet.copyOf(faults);
    long start = System.nanoTime();
    for (int round = 1; round <= runs; round++) {
      bench.round(round, wanted);
      save(bench);
      tellTime(round, (System.nanoTime() - start) / 1e9);
    }
    if (!merge && !baseline) {
      SideBySide course = new SideBySide(restMinutes, loadMinutes, products, SideBySide.FEW_CUTS);
      bench.sideBySide(course, List.of(), () -> save(bench));
    }
  }

  /** The shutdown hook then writes what has been measured. */
  private static void exitAfter(Duration limit) {
    Thread.ofPlatform()
        .name("limit")
        .daemon()
        .start(
            () -> {
              Patience.pause(limit.toMillis());
              System.err.println("bin/bench: the time of --limit-minutes is over");
              System.exit(1);
            });
  }

  static void say(String line) {
    System.out.println(line);
  }

  private void tellTime(int round, double seconds) {
    System.out.printf(
        Locale.ROOT,
        "     %d of %d rounds in %.0f s; the others need about %.0f s%n",
        round,
        runs,
        seconds,
        seconds / round * (runs - round));
  }

  private void remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is ending already, and the hook is at work.
      interrupted = true;
    }
  }

  private void interrupt(Bench bench) {
    interrupted = true;
    bench.stop();
    System.out.println("Stopping; what was measured until now:");
    try {
      finish(bench);
      bench.close();
    } catch (LabException e) {
      System.err.println("bin/bench: " + e.getMessage());
    }
  }

  private void finish(Bench bench) {
    if (!connections && !disturbances) {
      System.out.println();
      ResultsText.lines(bench.results()).forEach(System.out::println);
    }
    save(bench);
  }

  private synchronized void save(Bench bench) {
    EarlierResults kept = earlier;
    ObjectNode latest =
        ResultsJson.tree(bench.results()).put("headline", headline || summary || firstCuts);
    latest.put("family", ipv6 ? "ipv6" : "ipv4");
    bench.titles().forEach(latest.putObject("titles")::put);
    if (connections) {
      ResultsJson.put(latest, bench.connectionCounts());
    }
    if (disturbances) {
      ResultsJson.putDisturbances(latest, bench.needlessMoves());
    }
    ObjectNode all = kept == null ? latest : kept.with(latest);
    if (json != null) {
      TextFile.write(json, TextFile.json(all));
    }
    if (svg != null) {
      TextFile.write(svg, ResultsSvg.of(all));
    }
    tables.forEach(page -> TextFile.write(page, HeadlineTable.in(page, all)));
  }

  private static Path make(Path folder) {
    try {
      return Files.createDirectories(folder);
    } catch (IOException e) {
      throw new LabException("cannot make " + folder, e);
    }
  }
}
