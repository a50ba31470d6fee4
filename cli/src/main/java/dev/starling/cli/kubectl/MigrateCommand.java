package dev.starling.cli.kubectl;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import dev.starling.cli.status.Table;
import dev.starling.migrate.kubernetes.Migration;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code kubectl starling migrate}, which needs no speaker and only reads. */
record MigrateCommand(String kubectl) implements Command {
  private static final List<String> PARTS = List.of("report", "values", "cleanup");
  private static final int UNSAFE = 3;

  @Override
  public String name() {
    return "migrate";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Plan the switch from MetalLB, kube-vip or Cilium. Changes nothing.")
        .description(
            "Prints Helm values, the outcome for each Service, what has no counterpart, and the"
                + " commands that remove leftovers.")
        .footer(
            "",
            "Exit codes: 0 every IP is kept, 1 could not read the cluster or found no load",
            "balancer, 2 bad arguments, 3 an IP would or might change or go silent.");
    spec.addOption(
        OptionSpec.builder("-o", "--output")
            .paramLabel("PART")
            .type(String.class)
            .completionCandidates(PARTS)
            .description(
                "report (default); or values or cleanup, to save as a file. The findings then go to"
                    + " standard error.")
            .build());
    ClusterOptions.describeCluster(
        spec, "The namespace to install in (default: MetalLB's, or starling-system).");
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    String part = arguments.matchedOptionValue("--output", "report");
    SpeakerSearch scope = ClusterOptions.search(kubectl, arguments, console);
    if (!PARTS.contains(part)) {
      throw wrong(arguments, "--output: '" + part + "' is not report, values or cleanup");
    }
    if (!scope.namespace().matches("|[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
      throw wrong(arguments, "'" + scope.namespace() + "' is not the name of a namespace");
    }
    Migration migration = Migration.of(new KubectlReader(scope.kubectl()), scope.namespace());
    if (migration.origins().isEmpty()) {
      throw new Failure(
          "found no MetalLB, kube-vip or Cilium load balancer; check the context, and run migrate"
              + " before you remove it");
    }
    var report = new MigrationReport(migration, ClusterOptions.cluster(arguments));
    switch (part) {
      case "values" -> console.out().print(report.values());
      case "cleanup" -> console.out().print(report.cleanup());
      default -> {}
    }
    boolean whole = part.equals("report");
    report.print(whole ? console.out() : console.err(), whole);
    return migration.isSafe() ? 0 : UNSAFE;
  }

  private static ParameterException wrong(ParseResult arguments, String problem) {
    return new ParameterException(arguments.commandSpec().commandLine(), Table.shown(problem));
  }
}
