package dev.starling.cli.kubectl;

import dev.starling.cli.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The options that choose the cluster and the speaker. They may precede or follow the command. */
final class ClusterOptions {
  private static final String NAMESPACE = "--namespace";
  private static final String VIA = "--via";
  private static final List<String> FOR_KUBECTL = List.of("--context", "--kubeconfig", "--as");

  private ClusterOptions() {}

  /** Adds the options, in place of {@code --address}. */
  static void describe(CommandSpec spec) {
    OptionSpec address = spec.findOption("--address");
    if (address != null) {
      spec.remove(address);
    }
    add(spec, "NODE", "Use only the speaker on this node (default: any that answers).", VIA);
    describeCluster(spec, "The namespace of the speakers (default: search all).");
  }

  /** Adds the options that need no speaker. */
  static void describeCluster(CommandSpec spec, String namespaceHelp) {
    add(spec, "NAME", namespaceHelp, "-n", NAMESPACE);
    add(spec, "NAME", "The kubeconfig context to use.", "--context");
    add(spec, "FILE", "The kubeconfig file to use.", "--kubeconfig");
    add(spec, "USER", "The user to impersonate.", "--as");
  }

  /** Returns the search that the command line asks for. */
  static SpeakerSearch search(String program, ParseResult arguments, Console console) {
    List<String> command = new ArrayList<>(List.of(program));
    for (String option : FOR_KUBECTL) {
      String value = value(arguments, option);
      if (!value.isEmpty()) {
        command.add(option + "=" + value);
      }
    }
    return new SpeakerSearch(
        new Kubectl(command, console.err()), value(arguments, NAMESPACE), value(arguments, VIA));
  }

  /** Returns the options that send a printed command to the same cluster. */
  static List<String> cluster(ParseResult arguments) {
    return Stream.of("--context", "--kubeconfig")
        .filter(option -> !value(arguments, option).isEmpty())
        .map(option -> option + "=" + value(arguments, option))
        .toList();
  }

  /** Returns the command's own arguments, without the options of this class. */
  static List<String> others(ParseResult arguments) {
    List<String> words = new ArrayList<>();
    for (OptionSpec option : arguments.matchedOptionsSet()) {
      String name = option.longestName();
      if (option.arity().max() == 0) {
        words.add(Boolean.FALSE.equals(option.getValue()) ? name + "=false" : name);
      } else if (!name.equals(NAMESPACE) && !name.equals(VIA) && !FOR_KUBECTL.contains(name)) {
        option.originalStringValues().forEach(value -> words.add(name + "=" + value));
      }
    }
    if (!arguments.matchedPositionalsSet().isEmpty()) {
      words.add("--");
    }
    for (PositionalParamSpec positional : arguments.matchedPositionalsSet()) {
      words.addAll(positional.originalStringValues());
    }
    return words;
  }

  /** Returns what prints a line on standard error, after the command's name. */
  static Consumer<String> warning(ParseResult arguments, Console console) {
    String name = arguments.commandSpec().qualifiedName();
    return text -> console.err().println(name + ": " + text);
  }

  private static String value(ParseResult arguments, String option) {
    ParseResult root = arguments.commandSpec().root().commandLine().getParseResult();
    ParseResult source = arguments.hasMatchedOption(option) ? arguments : root;
    String value = source.matchedOptionValue(option, "");
    // An unset shell variable must not send a drain to the current context.
    if (value.isEmpty() && source.hasMatchedOption(option)) {
      throw new ParameterException(arguments.commandSpec().commandLine(), option + " is empty");
    }
    return value;
  }

  private static void add(CommandSpec spec, String label, String description, String... names) {
    spec.addOption(
        OptionSpec.builder(names)
            .paramLabel(label)
            .type(String.class)
            .description(description)
            .build());
  }
}
