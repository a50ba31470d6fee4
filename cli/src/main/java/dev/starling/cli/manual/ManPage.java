package dev.starling.cli.manual;

import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the commands' help as a manual page in roff. */
final class ManPage {
  private static final String INTRODUCTION =
      """
      .SH SYNOPSIS
      .B starling
      .I COMMAND
      .RI [ OPTION ]...
      .SH DESCRIPTION
      Starling keeps a service IP reachable when its host fails.
      A speaker runs on each host.
      The speakers exchange heartbeats and elect one owner for each IP,
      which answers ARP and IPv6 neighbour solicitations for it.
      .PP
      Every command accepts \\fB\\-\\-help\\fR and \\fB\\-\\-version\\fR.
      .SH COMMANDS
      """;
  private static final String REFERENCE =
      """
      .SH KUBECTL PLUGIN
      Under the name \\fBkubectl\\-starling\\fR the program is a kubectl plugin
      that finds a speaker in a Kubernetes cluster.
      It has the commands status, why, simulate, doctor, drain, undrain, page, bundle and migrate.
      See \\fBkubectl starling \\-\\-help\\fR and \\fI/usr/share/doc/starling/docs/reference/kubectl.md\\fR.
      .SH ENVIRONMENT
      .TP
      .B STARLING_HEAP
      The largest Java heap (64m).
      .TP
      .B STARLING_JAVA_OPTS
      Further options for the Java runtime.
      .SH FILES
      .TP
      .I /etc/starling/starling.yaml
      The settings, identical on all hosts.
      .TP
      .I /etc/starling/key
      The usual place of the secret key, identical on all hosts.
      .TP
      .I /usr/share/starling/starling.example.yaml
      An example of the settings. \\fIstarling.schema.json\\fR beside it is their JSON Schema.
      .TP
      .I /usr/share/doc/starling/docs/getting-started/hosts.md
      The manual for hosts. The archive has these two files in its folder \\fIshare\\fR.
      .SH SEE ALSO
      .BR systemctl (1),
      .BR journalctl (1),
      .BR arp (7)
      """;

  private final StringBuilder page = new StringBuilder();

  private ManPage() {}

  static String of(CommandSpec root, String version, String date) {
    ManPage man = new ManPage();
    man.page.append(".TH STARLING 1 " + date + " \"starling " + version + "\"\n.nh\n.ad l\n");
    man.page.append(".SH NAME\nstarling \\- ");
    man.text(String.join(" ", root.usageMessage().header()).replaceFirst("\\.$", ""));
    man.page.append(INTRODUCTION);
    man.subcommands(root);
    return man.page.append(REFERENCE).toString();
  }

  private void subcommands(CommandSpec parent) {
    parent.subcommands().values().stream()
        .distinct()
        .filter(command -> !command.getCommandSpec().usageMessage().hidden())
        .forEach(this::command);
  }

  private void command(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    page.append(".SS ").append(escape(spec.qualifiedName())).append('\n');
    text(command.getHelp().synopsis(0).replaceAll("\\s+", " ").strip());
    paragraph(spec.usageMessage().header());
    paragraph(spec.usageMessage().description());
    spec.positionalParameters().forEach(each -> argument("", each));
    for (OptionSpec option : spec.options()) {
      if (!option.usageHelp() && !option.versionHelp()) {
        argument(String.join(", ", option.names()), option);
      }
    }
    paragraph(spec.usageMessage().footer());
    subcommands(spec);
  }

  private void argument(String names, ArgSpec argument) {
    if (!argument.hidden()) {
      String label = argument.arity().max() == 0 ? "" : argument.paramLabel();
      String tag = names.isEmpty() ? "" : "\\fB" + escape(names) + "\\fR ";
      page.append(".TP\n" + tag + "\\fI" + escape(label) + "\\fR\n");
      lines(argument.description());
    }
  }

  /** An empty line of the help starts a new paragraph. */
  private void paragraph(String[] lines) {
    boolean start = true;
    for (String line : lines) {
      if (!line.isBlank()) {
        page.append(start ? ".PP\n" : "");
        lines(new String[] {line});
      }
      start = line.isBlank();
    }
  }

  /** Help texts are format strings. An indented line stands alone, as it does in the help. */
  private void lines(String[] lines) {
    for (String format : lines) {
      String plain = Ansi.OFF.string(String.format(Locale.ROOT, format));
      for (String line : plain.lines().filter(each -> !each.isBlank()).toList()) {
        text(line);
        page.append(line.startsWith(" ") ? ".br\n" : "");
      }
    }
  }

  /** A line that starts with a dot or an apostrophe would be a request. */
  private void text(String line) {
    page.append(line.startsWith(".") ? "\\&" : "").append(escape(line)).append('\n');
  }

  private static String escape(String text) {
    return text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq");
  }
}
