package dev.starling.chaos.kube.lab;

import dev.starling.chaos.LabOptions;
import dev.starling.chaos.netns.LabException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/lab --kubernetes --planned}. */
@Command(name = "bin/lab --kubernetes --planned")
public final class PlannedWorkCommand implements Callable<Integer> {
  @Option(names = "--kubernetes", required = true)
  private boolean kubernetes;

  @Option(names = "--planned", required = true)
  private boolean planned;

  @Option(names = "--bgp")
  private boolean bgp;

  @Option(names = "--runs", defaultValue = "1", paramLabel = "N")
  private int runs;

  /** Runs the command; the exit code is the process's. */
  public static void main(String[] arguments) {
    System.exit(LabOptions.of(new PlannedWorkCommand()).execute(arguments));
  }

  @Override
  public Integer call() {
    if (!kubernetes || !planned || runs < 1) {
      System.err.println("--runs is at least 1; see bin/lab --help");
      return 2;
    }
    String helm = System.getenv("STARLING_HELM");
    if (helm == null) {
      System.err.println("STARLING_HELM names no Helm program; bin/lab sets it");
      return 2;
    }
    Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
    System.out.println("Starting a Kubernetes of three nodes on this machine.");
    try (var lab = new PlannedWork(KubeLabSetup.find(home), Path.of(helm), bgp)) {
      return lab.measure(runs, System.out::println) ? 0 : 1;
    } catch (LabException e) {
      System.err.println("bin/lab: " + e.getMessage());
      return 1;
    }
  }
}
