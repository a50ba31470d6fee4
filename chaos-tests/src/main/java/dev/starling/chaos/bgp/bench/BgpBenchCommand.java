package dev.starling.chaos.bgp.bench;

import dev.starling.chaos.bench.Machine;
import dev.starling.chaos.netns.LabException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench --bgp}: prints each figure when it is measured, and a table at the end. */
@Command(name = "bin/bench --bgp", sortOptions = false)
public final class BgpBenchCommand implements Callable<Integer> {
  /** The products that can be measured. */
  enum Product {
    STARLING,
    METALLB
  }

  @Option(names = "--bgp", description = "Selects this benchmark.")
  boolean selected;

  @Option(names = "--runs", paramLabel = "N", description = "How often each row (default: 3).")
  private int runs = 3;

  @Option(
      names = "--product",
      paramLabel = "NAME",
      description = "starling or metallb. Repeatable (default: both).")
  private List<Product> products = new ArrayList<>();

  @Option(
      names = "--row",
      paramLabel = "NAME",
      description =
          "prefix, prefixes, bfd, fast, hold, freeze, drain, check or memory. Repeatable"
              + " (default: each).")
  private List<Row> rows = new ArrayList<>();

  /** Runs the command. The exit code is 1 if a measurement failed, and 2 for wrong options. */
  public static void main(String[] arguments) {
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    return new CommandLine(new BgpBenchCommand()).setCaseInsensitiveEnumValuesAllowed(true);
  }

  @Override
  public Integer call() {
    if (runs < 1) {
      System.err.println("--runs is at least 1; see bin/bench --help");
      return 2;
    }
    Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
    List<Row> chosen = select(Row.values(), rows);
    List<String> names = new ArrayList<>();
    BgpResults results = new BgpResults();
    int exitCode = 0;
    for (Product product : select(Product.values(), products)) {
      Contender contender =
          product == Product.STARLING ? new StarlingContender() : new MetalLbContender();
      names.add(contender.name());
      try {
        new BgpBench(home, contender, chosen, runs, results).run();
      } catch (LabException e) {
        System.err.println("bin/bench: " + contender.name() + ": " + e.getMessage());
        exitCode = 1;
      }
    }
    System.out.printf("%n%s; runs of each row: %s%n%n", Machine.describe(), runs);
    System.out.print(results.table(names, chosen));
    return exitCode;
  }

  private static <T> List<T> select(T[] all, List<T> named) {
    return Stream.of(all).filter(each -> named.isEmpty() || named.contains(each)).toList();
  }
}
