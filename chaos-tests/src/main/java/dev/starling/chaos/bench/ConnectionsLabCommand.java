package dev.starling.chaos.bench;

import dev.starling.chaos.LabOptions;
import dev.starling.chaos.netns.LabException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/lab --connections}: the same trials without and with the setting. */
@Command(name = "bin/lab")
final class ConnectionsLabCommand implements Callable<Integer> {
  private static final int NODES = 3;

  @Option(names = "--connections", required = true)
  boolean selected;

  public static void main(String[] arguments) {
    System.exit(LabOptions.of(new ConnectionsLabCommand()).execute(arguments));
  }

  @Override
  public Integer call() {
    Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
    Product starling = Product.of(home, "starling");
    try (Bench bench = new Bench(home, NODES, List.of(starling), BenchCommand::say)) {
      System.out.println(NODES + " speakers with the default settings");
      bench.connections(starling, Bed.Purpose.PLAIN);
      System.out.println("The same with " + ConnectionTrial.SETTING);
      bench.connections(starling, Bed.Purpose.CONNECTIONS);
      return bench.results().failures().isEmpty() ? 0 : 1;
    } catch (LabException e) {
      System.err.println("bin/lab: " + e.getMessage());
      return 1;
    }
  }
}
