package dev.starling.cli.kubectl;

import dev.starling.cli.Command;
import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import dev.starling.cli.child.Child;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Runs a command that inspects the host in a speaker's container. */
record ExecAction(Command command) implements ClusterCommand.Action {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** What kubectl adds to standard error when the remote command has failed. */
  private static final String REMOTE_EXIT = "command terminated with exit code ";

  @Override
  public String name() {
    return command.name();
  }

  @Override
  public void describe(CommandSpec spec) {
    command.describe(spec);
  }

  @Override
  public int run(SpeakerSearch search, ParseResult arguments, Console console) {
    Kubectl kubectl = search.kubectl();
    Consumer<String> warning = ClusterOptions.warning(arguments, console);
    DaemonSetPod pod;
    try (Probe probe =
        SpeakerRace.first(
            search.candidates(),
            each -> new Probe(each, exec(kubectl, each, "version", List.of())),
            warning)) {
      pod = probe.pod();
    }
    if (search.node().isEmpty()) {
      warning.accept("running on the node " + pod.node() + "; --via NODE chooses another");
    }
    try (Child child = exec(kubectl, pod, name(), ClusterOptions.others(arguments))) {
      if (!child.awaitEnd(LIMIT)) {
        throw new Failure("no result from the node " + pod.node() + " in time");
      }
      return relay(child, pod, console);
    }
  }

  private int relay(Child child, DaemonSetPod pod, Console console) {
    String error = child.error();
    if (child.exitCode() != 0 && !error.contains(REMOTE_EXIT)) {
      throw Kubectl.failure(child, right(pod));
    }
    console.out().print(child.output());
    error.lines().filter(line -> !line.startsWith(REMOTE_EXIT)).forEach(console.err()::println);
    return child.exitCode();
  }

  static Child exec(Kubectl kubectl, DaemonSetPod pod, String name, List<String> arguments) {
    List<String> words = new ArrayList<>(List.of("exec", "--namespace=" + pod.namespace()));
    words.addAll(
        List.of("--container=" + DaemonSetPod.CONTAINER, pod.name(), "--", "starling", name));
    words.addAll(arguments);
    return kubectl.start(words);
  }

  private static String right(DaemonSetPod pod) {
    return "get pods and " + pod.right("exec");
  }

  /** A quick command shows whether the node is alive; the real one is too slow to tell. */
  private record Probe(DaemonSetPod pod, Child child) implements SpeakerRace.Attempt {
    @Override
    public void awaitAnswer() {
      if (!child.awaitEnd(SpeakerRace.ATTEMPT_LIMIT)) {
        throw new Failure("kubectl exec timed out");
      }
      if (child.exitCode() != 0) {
        throw Kubectl.failure(child, right(pod));
      }
    }

    @Override
    public void close() {
      child.close();
    }
  }
}
