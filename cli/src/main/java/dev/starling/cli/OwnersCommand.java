package dev.starling.cli;

import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.CommandValues;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code starling owners}. */
final class OwnersCommand implements Command {
  private static final Pattern SEPARATOR = Pattern.compile("\\s*,\\s*|\\s+");

  @Override
  public String name() {
    return "owners";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Print who may claim an IP, in order.")
        .description(
            "Print the nodes in the order in which they may claim an IP, one per line, the owner"
                + " first. With several IPs each line begins with the IP.",
            "A service that is announced only to routers has no owner, unless it is ownerOnly.")
        .footer("", "Example: starling owners --nodes n1,n2,n3 --ip 10.0.0.1");
    spec.addOption(
        OptionSpec.builder("--nodes")
            .paramLabel("NODE")
            .type(List.class)
            .auxiliaryTypes(String.class)
            .arity("1..*")
            .required(true)
            .description("Names of nodes, with commas or spaces between them.")
            .build());
    spec.addOption(
        OptionSpec.builder("--ip")
            .paramLabel("IP")
            .type(List.class)
            .auxiliaryTypes(String.class)
            .arity("1..*")
            .required(true)
            .description("A service IP of either family; may be repeated.")
            .build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    List<String> nodes = values(arguments, "--nodes", CommandValues::node);
    List<ServiceIp> ips = values(arguments, "--ip", OwnersCommand::address);
    for (ServiceIp ip : ips) {
      for (String node : Rendezvous.order(ip, nodes)) {
        console.out().println(ips.size() == 1 ? node : ip + " " + node);
      }
    }
    return ExitCode.OK;
  }

  /** This command also takes an IPv4 address in IPv6 form, which a settings file refuses. */
  private static @Nullable ServiceIp address(String text, Consumer<String> refusal) {
    ServiceIp ip = ServiceIp.parse(text);
    return ip == null ? CommandValues.address(text, refusal) : ip;
  }

  /** The values of an option, however the shell has split them. */
  private static <T> List<T> values(
      ParseResult arguments,
      String option,
      BiFunction<String, Consumer<String>, @Nullable T> reader) {
    List<String> given = arguments.matchedOptionValue(option, List.of());
    // A comma at the end of an argument separates it from the next one.
    String text = String.join(" ", given).replaceAll("\\h", " ").strip();
    List<T> values = new ArrayList<>();
    for (String word : SEPARATOR.splitAsStream(text).toList()) {
      T value =
          reader.apply(
              word,
              problem -> {
                throw wrong(
                    arguments, option + ": " + (word.isEmpty() ? "an empty value" : problem));
              });
      if (value != null) {
        values.add(value);
      }
    }
    if (values.isEmpty()) {
      throw wrong(arguments, option + ": an empty value");
    }
    return values;
  }

  private static ParameterException wrong(ParseResult arguments, String problem) {
    return new ParameterException(arguments.commandSpec().commandLine(), problem);
  }
}
