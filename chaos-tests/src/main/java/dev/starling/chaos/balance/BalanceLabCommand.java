package dev.starling.chaos.balance;

import dev.starling.chaos.LabOptions;
import dev.starling.chaos.netns.LabException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/lab --balance}. The exit code is 1 if a connection to a surviving node broke. */
@Command(name = "bin/lab")
final class BalanceLabCommand implements Callable<Integer> {
  @Option(names = "--balance", required = true)
  boolean selected;

  public static void main(String[] arguments) {
    System.exit(LabOptions.of(new BalanceLabCommand()).execute(arguments));
  }

  @Override
  public Integer call() {
    Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
    System.out.println("Building a network: a client, and four hosts with a speaker and a server.");
    System.out.println("Their service has " + BalanceLab.SETTING);
    try (var lab = new BalanceLab(home, UnaryOperator.identity())) {
      if (new PowerCut(lab, System.out).run().passed()) {
        return 0;
      }
      System.err.println("bin/lab: connections to the surviving nodes broke, or there were none");
      return 1;
    } catch (LabException e) {
      System.err.println("bin/lab: " + e.getMessage());
      return 1;
    }
  }
}
