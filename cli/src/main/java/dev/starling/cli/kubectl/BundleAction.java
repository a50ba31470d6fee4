package dev.starling.cli.kubectl;

import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import dev.starling.cli.bundle.Bundle;
import dev.starling.cli.bundle.BundleOutput;
import dev.starling.cli.bundle.BundleSection;
import dev.starling.cli.bundle.Redactor;
import dev.starling.cli.bundle.SettingsPart;
import dev.starling.cli.child.Child;
import dev.starling.election.Plural;
import dev.starling.status.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code kubectl starling bundle}. Only the speakers' own bundles need a running Pod. */
record BundleAction() implements ClusterCommand.Action {
  private static final int READY_MAX = 3;
  private static final int UNREADY_MAX = 3;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration CALL_LIMIT = Duration.ofSeconds(20);
  private static final Duration EXEC_LIMIT = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "bundle";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .description(
            "It has the versions, the settings, the Pods and their namespace's Events. For three",
            "ready and three other speakers, or that of --via, it adds the logs and the output of",
            "'starling bundle'. It reads no Secret, and lists what it could not collect.");
    BundleOutput.describe(spec);
  }

  @Override
  public int run(SpeakerSearch search, ParseResult arguments, Console console) {
    String version = String.join("\n", arguments.commandSpec().version());
    return BundleOutput.write(
        search.node().isEmpty() ? "cluster" : search.node(),
        () -> collect(search, version),
        arguments,
        console);
  }

  private static Bundle collect(SpeakerSearch search, String version) {
    Kubectl kubectl = search.kubectl();
    Redactor redactor = new Redactor();
    List<BundleSection> parts = new ArrayList<>();
    parts.add(BundleSection.text("plugin", () -> version));
    parts.add(BundleSection.text("Kubernetes", () -> call(kubectl, "version")));
    parts.add(BundleSection.text("nodes", () -> call(kubectl, "get", "nodes", "-o=wide")));
    List<PodList.Pod> pods;
    try {
      pods = search.pods();
    } catch (Failure | Kubectl.Forbidden e) {
      // The Events may say why there is no Pod.
      parts.add(missing("Pods", String.valueOf(e.getMessage())));
      parts.add(
          events(kubectl, search.namespace().isEmpty() ? "starling-system" : search.namespace()));
      return Bundle.collect(parts, redactor, LIMIT);
    }

    List<PodList.Pod> chosen = chosen(pods);
    parts.add(new BundleSection("Pods", BundleSection.Form.JSON, () -> Json.text(chosen)));
    parts.add(
        new BundleSection(
            "ConfigMap",
            BundleSection.Form.SETTINGS,
            () -> SettingsPart.ofConfigMap(settings(kubectl, chosen.getFirst()), redactor)));
    parts.add(events(kubectl, chosen.getFirst().metadata().namespace()));
    chosen.forEach(pod -> parts.addAll(logs(kubectl, pod)));
    // Last, because on a dead node each holds a thread for longest.
    for (PodList.Pod each : chosen) {
      DaemonSetPod pod = DaemonSetPod.of(each);
      parts.add(
          new BundleSection(
              "speaker on " + pod.node(), BundleSection.Form.BUNDLE, () -> own(kubectl, pod)));
    }
    if (pods.size() > chosen.size()) {
      parts.add(
          missing(Plural.of(pods.size() - chosen.size(), "more speaker"), "name one with --via"));
    }
    return Bundle.collect(parts, redactor, LIMIT);
  }

  /** Returns some that are not ready, and some that are, with the most restarts first. */
  private static List<PodList.Pod> chosen(List<PodList.Pod> pods) {
    List<PodList.Pod> sorted =
        pods.stream()
            .sorted(
                Comparator.comparingLong((PodList.Pod pod) -> -pod.restarts())
                    .thenComparing(pod -> pod.spec().nodeName()))
            .toList();
    List<PodList.Pod> chosen = new ArrayList<>();
    sorted.stream()
        .filter(it -> !DaemonSetPod.of(it).ready())
        .limit(UNREADY_MAX)
        .forEach(chosen::add);
    sorted.stream().filter(it -> DaemonSetPod.of(it).ready()).limit(READY_MAX).forEach(chosen::add);
    return chosen;
  }

  private static BundleSection events(Kubectl kubectl, String namespace) {
    String[] words = {"get", "events", "--namespace=" + namespace, "--sort-by=.lastTimestamp"};
    return new BundleSection("Events", BundleSection.Form.LOG, () -> call(kubectl, words));
  }

  private static String settings(Kubectl kubectl, PodList.Pod pod) {
    String name =
        pod.spec().volumes().stream()
            .filter(volume -> volume.name().equals("config"))
            .flatMap(volume -> Stream.ofNullable(volume.configMap()))
            .map(PodList.Reference::name)
            .findFirst()
            .orElseThrow(() -> new Failure("the Pod mounts no ConfigMap as the volume config"));
    String namespace = "--namespace=" + pod.metadata().namespace();
    String output = "--output=jsonpath={.data.starling\\.yaml}";
    return call(kubectl, "get", "configmap", namespace, name, output);
  }

  private static List<BundleSection> logs(Kubectl kubectl, PodList.Pod pod) {
    List<BundleSection> logs = new ArrayList<>();
    for (PodList.Container container : pod.spec().containers()) {
      // The redactor does not know what a foreign container logs.
      if (List.of(DaemonSetPod.CONTAINER, "frr").contains(container.name())) {
        logs.add(log(kubectl, pod, container.name(), /* previous= */ false));
        if (pod.status().containerStatuses().stream()
            .anyMatch(it -> it.name().equals(container.name()) && it.restartCount() > 0)) {
          logs.add(log(kubectl, pod, container.name(), /* previous= */ true));
        }
      }
    }
    return logs;
  }

  private static BundleSection log(
      Kubectl kubectl, PodList.Pod pod, String container, boolean previous) {
    String[] words = {
      "logs",
      "--namespace=" + pod.metadata().namespace(),
      "--container=" + container,
      "--tail=2000",
      "--previous=" + previous,
      pod.metadata().name()
    };
    String title = (previous ? "previous log of " : "log of ") + container;
    return new BundleSection(
        title + " on " + pod.spec().nodeName(), BundleSection.Form.LOG, () -> call(kubectl, words));
  }

  private static String own(Kubectl kubectl, DaemonSetPod pod) {
    try (Child child = ExecAction.exec(kubectl, pod, "bundle", List.of("--output=-"))) {
      return output(child, EXEC_LIMIT, pod.right("exec"));
    }
  }

  private static String call(Kubectl kubectl, String... words) {
    try (Child child = kubectl.start(List.of(words))) {
      return output(child, CALL_LIMIT, "read it");
    }
  }

  private static String output(Child child, Duration limit, String right) {
    if (!child.awaitEnd(limit)) {
      throw new Failure("kubectl got no answer in time");
    }
    if (child.exitCode() != 0) {
      throw Kubectl.failure(child, right);
    }
    return child.output();
  }

  private static BundleSection missing(String title, String cause) {
    return BundleSection.text(
        title,
        () -> {
          throw new Failure(cause);
        });
  }
}
