package dev.starling.chaos.kube.bench;

import dev.starling.chaos.bench.Machine;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.netns.LabException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench --assign}: prints each figure when it is measured, and a table at the end. */
@Command(name = "bin/bench --assign", sortOptions = false)
public final class AssignBenchCommand implements Callable<Integer> {
  private static final int SERVICES_LIMIT = 10_000;

  @Option(names = "--assign", description = "Selects this benchmark.")
  boolean selected;

  @Option(names = "--product", paramLabel = "NAME", description = "starling or metallb.")
  private List<String> named = new ArrayList<>();

  @Option(names = "--runs", paramLabel = "N", description = "Services created one at a time.")
  private int runs = 21;

  @Option(names = "--services", paramLabel = "N", description = "Services at rest.")
  private int services = 500;

  @Option(names = "--rest-seconds", paramLabel = "S", description = "How long at rest.")
  private int restSeconds = 15;

  @Option(names = "--burst", paramLabel = "N", description = "Services created at once.")
  private int burst = 1_000;

  /** Runs the command. The exit code is 1 if a measurement failed, and 2 for wrong options. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new AssignBenchCommand()).execute(arguments));
  }

  @Override
  public Integer call() {
    List<LoadBalancer> all = List.of(new StarlingBalancer(), new MetalLbBalancer());
    Optional<String> fault = fault(all);
    if (fault.isPresent()) {
      System.err.println(fault.get() + "; see bin/bench --help");
      return 2;
    }
    Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
    AssignBench.Sizes sizes = new AssignBench.Sizes(runs, services, restSeconds, burst);
    AssignResults results = new AssignResults(sizes, System.out::println);
    List<LoadBalancer> products = all.stream().filter(this::isSelected).toList();
    int exitCode = 0;
    for (LoadBalancer product : products) {
      try {
        KubeTools tools =
            KubeTools.find(home, List.of("etcd", "kube-apiserver", "kubectl", "metallb"));
        new AssignBench(tools, product, sizes, results).run();
      } catch (LabException | IOException e) {
        System.err.printf("bin/bench: %s: %s%n", product.name(), e.getMessage());
        exitCode = 1;
      }
    }
    String table = results.table(products.stream().map(LoadBalancer::name).toList());
    System.out.printf("%n%s%n%n%s", Machine.describe(), table);
    return exitCode;
  }

  private boolean isSelected(LoadBalancer product) {
    return named.isEmpty() || named.stream().anyMatch(product.name()::equalsIgnoreCase);
  }

  private Optional<String> fault(List<LoadBalancer> all) {
    for (String name : named) {
      if (all.stream().noneMatch(product -> product.name().equalsIgnoreCase(name))) {
        return Optional.of("--product is starling or metallb, not " + name);
      }
    }
    if (runs < 1 || restSeconds < 1) {
      return Optional.of("--runs and --rest-seconds are at least 1");
    }
    if (services - 2 < runs || services > SERVICES_LIMIT) {
      return Optional.of("--services is at least --runs plus 2, and at most " + SERVICES_LIMIT);
    }
    if (burst < 0 || burst > SERVICES_LIMIT) {
      return Optional.of("--burst is 0 to " + SERVICES_LIMIT);
    }
    return Optional.empty();
  }
}
