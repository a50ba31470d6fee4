package dev.starling.chaos.kube.lab;

import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.KubeClusterSetup;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.Probe;
import dev.starling.chaos.observe.RequestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * A lab with Kubernetes' default timers, in which a node with a Pod and the Service's IP loses its
 * power. Starling is installed as the README says, so the speakers mark the Pods on a dead node.
 */
final class DeadNodeLab {
  /** More than the 55 s after which Kubernetes itself ends the failures. */
  private static final Duration FAILURES_LIMIT = Duration.ofSeconds(90);

  private static final Duration OWNER_LIMIT = Duration.ofSeconds(30);
  private static final long QUIET_NANOS = 3_000_000_000L;
  private static final long ANSWER_NANOS = 2L * RequestClient.NAME.replyMillis() * 1_000_000L;
  private static final long ARMED_MILLIS = 300;
  private static final long POLL_MILLIS = 100;

  /** MetalLB's speaker is ready before it has joined the others. */
  private static final long REJOIN_MILLIS = 15_000;

  /**
   * What the client saw after a power cut.
   *
   * @param lastFailed milliseconds from the cut to the start of the last failed connection
   * @param failedBySecond the failed connections in each second after the cut
   * @param nodeStillReady whether Kubernetes still trusted the node when the failures had ended
   */
  record Cut(
      String victim,
      double lastFailed,
      int failed,
      List<Integer> failedBySecond,
      boolean nodeStillReady) {}

  private final KubeLab lab;

  DeadNodeLab(KubeLab lab) {
    this.lab = lab;
  }

  /** Starts the cluster. */
  static KubeLab start(KubeLabSetup setup) {
    return KubeLab.start(
        setup,
        KubeClusterSetup.withDefaultTimers(
            KubeLabSetup.NODES, setup.tools(), List.of(setup.image())));
  }

  /** Installs the chart with the README's values. */
  void installChart() {
    ControlPlane plane = lab.cluster().plane();
    Path home = plane.setup().tools().home();
    String helm = Command.run(List.of(home.resolve("chaos-tests/kube/helm").toString(), "4"));
    var release = new ChartRelease(plane, Path.of(helm, "helm"));
    List<String> pool = List.of(lab.plan().ipv4(), lab.balancedIp(), lab.plan().ipv6());
    // The rounds cut the power of the same nodes again and again.
    var _ = release.install(pool, "settings.failbackDamping=false");
    release.awaitRollout();
  }

  /** Creates the workload. No Service has an annotation. */
  void deploy() {
    lab.deployEcho();
    lab.assign();
  }

  /** Waits until every node's Pod serves the client, and no connection fails. */
  void awaitServed() {
    Patience.await(
        "every Pod answers, and no connection fails",
        Duration.ofMinutes(2),
        () -> {
          List<Probe> recent = finished(System.nanoTime() - ANSWER_NANOS - 1_000_000_000L);
          return recent.stream().allMatch(each -> each.answer().isPresent())
              && recent.stream()
                      .flatMap(each -> each.answer().stream())
                      .map(Probe.Answer::node)
                      .distinct()
                      .count()
                  == KubeLabSetup.NODES;
        },
        lab::describe);
  }

  /** Cuts a node's power, and waits until no connection has failed for three seconds. */
  Cut cut(String victim) {
    long fault;
    try (Command cable = lab.cluster().network().armPorts()) {
      Patience.pause(ARMED_MILLIS);
      fault = cable.fire(Network.cut(victim));
      lab.cluster().node(victim).powerOff();
      cable.finish();
    }
    Patience.await(
        "no connection fails any more",
        FAILURES_LIMIT,
        () -> {
          Patience.pause(POLL_MILLIS);
          return System.nanoTime() - lastFailure(fault) > QUIET_NANOS;
        },
        lab::describe);
    return new Cut(
        victim,
        Millis.between(fault, lastFailure(fault)),
        failures(fault).size(),
        failedBySecond(fault),
        lab.cluster().node(victim).isMarkedReady());
  }

  private List<Integer> failedBySecond(long since) {
    List<Integer> counts = new ArrayList<>();
    for (Probe failed : failures(since)) {
      int second = (int) Duration.ofNanos(failed.sentNanos() - since).toSeconds();
      while (counts.size() <= second) {
        counts.add(0);
      }
      counts.set(second, counts.get(second) + 1);
    }
    return counts;
  }

  private long lastFailure(long since) {
    List<Probe> failed = failures(since);
    return failed.isEmpty() ? since : failed.getLast().sentNanos();
  }

  private List<Probe> failures(long since) {
    return finished(since).stream().filter(each -> each.answer().isEmpty()).toList();
  }

  private List<Probe> finished(long since) {
    long until = System.nanoTime() - ANSWER_NANOS;
    return lab.connections().since(since).stream()
        .filter(each -> each.sentNanos() - until < 0)
        .toList();
  }

  /** Returns the log lines about dead nodes that some speakers have written since a moment. */
  List<String> log(List<String> nodes, Instant since) {
    return nodes.stream()
        .flatMap(node -> lab.installation().log(node, since).stream())
        .filter(
            line ->
                line.contains("mark") || line.contains(" dead") || line.contains("endpoints of"))
        .toList();
  }

  /** Returns all nodes but one. */
  List<String> others(String node) {
    return lab.plan().nodes().stream().filter(each -> !each.equals(node)).toList();
  }

  /** Runs {@code bin/lab --kubernetes --dead-node}. */
  void measure(boolean metalLb, int runs, Consumer<String> say) {
    if (metalLb) {
      measureMetalLb(runs, say);
    } else {
      measureStarling(runs, say);
    }
  }

  /** A node gets no marks for five minutes after its return, so the IP moves to the next one. */
  private void measureStarling(int runs, Consumer<String> say) {
    installChart();
    deploy();
    List<String> victims = Plan.order(lab.plan().nodes(), lab.balancedIp()).subList(0, runs);
    for (String victim : victims) {
      if (!victim.equals(victims.getFirst())) {
        String prefer = "starling.dev/prefer=" + victim;
        lab.kubectl().run("annotate", "--overwrite", "service", Workload.BALANCED, prefer);
      }
      lab.awaitSteadyAnew();
      lab.awaitWarmUp();
      Patience.await(
          victim + " owns the IP", OWNER_LIMIT, () -> owner().equals(victim), lab::describe);
      Instant before = Instant.now();
      cutOwner("Starling", say);
      log(others(victim), before).forEach(line -> say.accept("  " + line));
      if (!victim.equals(victims.getLast())) {
        boot(victim);
      }
    }
  }

  private void measureMetalLb(int runs, Consumer<String> say) {
    var metalLb = new MetalLbPods(lab);
    metalLb.install();
    lab.deployEcho();
    lab.kubectl().apply(Workload.BALANCED_SERVICE);
    for (int run = 1; run <= runs; run++) {
      String victim = cutOwner("MetalLB", say);
      if (run < runs) {
        boot(victim);
        metalLb.awaitSpeakers();
        Patience.pause(REJOIN_MILLIS);
      }
    }
  }

  private String cutOwner(String product, Consumer<String> say) {
    lab.cluster().favourPods();
    awaitServed();
    Cut cut = cut(owner());
    say.accept(
        String.format(
            Locale.ROOT,
            "%n%s, power cut of %s, which owns the IP: %d connections failed, the last one %.0f ms"
                + " after the cut. Kubernetes %s the node for ready.",
            product,
            cut.victim(),
            cut.failed(),
            cut.lastFailed(),
            cut.nodeStillReady() ? "still takes" : "no longer takes"));
    int perSecond = 1_000 / RequestClient.NAME.intervalMillis();
    say.accept("  failed in each second, of " + perSecond + ": " + cut.failedBySecond());
    return cut.victim();
  }

  private void boot(String node) {
    lab.cluster().boot(node);
    lab.cluster().node(node).awaitReady();
  }

  /** Returns the node to which the client sends its frames for the IP, or an empty text. */
  private String owner() {
    List<String> show = List.of("ip", "neighbour", "show", lab.balancedIp());
    String entry = Command.run(lab.cluster().network().client().command(show));
    return lab.plan().nodes().stream()
        .filter(node -> entry.contains(Plan.macOf(node)))
        .findFirst()
        .orElse("");
  }
}
