package dev.starling.cli.kubectl;

import dev.starling.cli.status.Table;
import dev.starling.election.ServiceIp;
import dev.starling.membership.ShellWords;
import dev.starling.migrate.kubernetes.Migration;
import dev.starling.migrate.kubernetes.ServiceOutcome;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The output of {@code migrate}. {@code cluster} has the options that selected the cluster. */
record MigrationReport(Migration migration, List<String> cluster) {
  String values() {
    return "# For the namespace " + Table.shown(migration.namespace()) + "\n" + migration.values();
  }

  String cleanup() {
    if (migration.cleanup().isEmpty()) {
      return "# The Services have no leftovers.\n";
    }
    return "# Run this once Starling runs and the other load balancer has stopped.\n"
        + migration.cleanup().stream()
            .map(words -> command(words) + "\n")
            .collect(Collectors.joining());
  }

  private String command(List<String> words) {
    return Stream.concat(cluster.stream(), words.stream())
        .map(Table::shown)
        .map(ShellWords::word)
        .collect(Collectors.joining(" ", "kubectl ", ""));
  }

  /** Prints the findings, and if {@code whole} also the values and the commands. */
  void print(PrintWriter out, boolean whole) {
    section(out, "Found", migration.origins());
    if (whole) {
      section(out, "Helm values (save them with -o values)", values().lines().toList());
    }
    passwords(out);
    if (!migration.outcomes().isEmpty()) {
      var table = new Table("SERVICE", "IPS", "OUTCOME", "DETAIL");
      for (ServiceOutcome it : migration.outcomes()) {
        String ips =
            it.before().equals(it.after())
                ? ips(it.before())
                : ips(it.before()) + " -> " + ips(it.after());
        table.row(it.service(), ips, it.kind().word(), it.detail());
      }
      table.print(out);
      out.println();
    }
    section(out, "Differences, and what has no counterpart", migration.notes());
    if (whole) {
      section(out, "Leftovers (save the commands with -o cleanup)", cleanup().lines().toList());
    }
    section(out, "Risks", migration.risks());
    long losses = migration.outcomes().stream().filter(ServiceOutcome::isLoss).count();
    out.println(
        migration.isSafe()
            ? "No Service's IP would change or go silent."
            : "Not safe yet. Services whose IP would change or go silent: "
                + losses
                + ". Risks: "
                + migration.risks().size()
                + ".");
    migration
        .guides()
        .forEach(name -> out.println("The steps are in docs/guides/" + name + ".md."));
  }

  private void passwords(PrintWriter out) {
    if (migration.passwords().isEmpty()) {
      return;
    }
    List<String> lines = new ArrayList<>();
    List<String> words =
        new ArrayList<>(
            List.of(
                "--namespace=" + migration.namespace(),
                "create",
                "secret",
                "generic",
                Migration.PASSWORD_SECRET));
    migration
        .passwords()
        .forEach(
            (file, source) -> {
              lines.add("# The file " + file + " needs the password from " + source + ".");
              words.add("--from-file=" + file);
            });
    lines.add(command(List.of("create", "namespace", migration.namespace())));
    lines.add(command(words));
    section(out, "BGP passwords (create the Secret before the install)", lines);
  }

  private static String ips(List<ServiceIp> ips) {
    return ips.isEmpty()
        ? "none"
        : ips.stream().map(ServiceIp::text).collect(Collectors.joining(","));
  }

  private static void section(PrintWriter out, String title, Collection<String> lines) {
    if (!lines.isEmpty()) {
      out.println(title + ":");
      lines.forEach(line -> out.println("  " + Table.shown(line)));
      out.println();
    }
  }
}
