package dev.starling.chaos.kube.lab;

import dev.starling.chaos.kube.KubeClusterSetup;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.Connections;
import dev.starling.chaos.observe.Probe;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * A lab with Kubernetes' default timers, in which the speakers mark the Pods on a dead node. It is
 * set up as {@code docs/guides/dead-nodes.md} says.
 */
final class DeadNodeLab {
  /** Less than the 50 s after which Kubernetes itself would end the failures. */
  private static final Duration FAILURES_LIMIT = Duration.ofSeconds(40);

  private static final long QUIET_NANOS = 3_000_000_000L;
  private static final long ANSWER_NANOS = 2 * Connections.LIMIT_MILLIS * 1_000_000L;
  private static final long ARMED_MILLIS = 300;

  /**
   * What the client saw after a power cut.
   *
   * @param lastFailed milliseconds from the cut to the start of the last failed connection
   * @param nodeStillReady whether Kubernetes still trusted the node when the failures had ended
   */
  record Cut(String victim, double lastFailed, int failed, boolean nodeStillReady) {}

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

  /** Installs the speakers and the workload, whose balanced Service opts in. */
  void install() {
    lab.installation().addComponent("dead-nodes");
    // The rounds cut the power of the same nodes again and again.
    lab.installation().addSetting("failbackDamping: false");
    lab.install();
    lab.deployEcho();
    lab.assign();
    lab.kubectl().run("annotate", "service", Workload.BALANCED, "starling.dev/mark-dead-pods=true");
  }

  /** Grants the right in the workload's namespace. */
  void bindRole() {
    lab.kubectl()
        .run(
            "create",
            "rolebinding",
            "starling-speaker-dead-nodes",
            "--clusterrole=starling-speaker-dead-nodes",
            "--serviceaccount=" + Installation.NAMESPACE + ":starling-speaker");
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
    Patience.within(FAILURES_LIMIT, () -> System.nanoTime() - lastFailure(fault) > QUIET_NANOS);
    return new Cut(
        victim,
        Millis.between(fault, lastFailure(fault)),
        failures(fault).size(),
        lab.cluster().node(victim).isMarkedReady());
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
    return lab.connections().log().since(since).stream()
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

  /** Runs {@code bin/lab --kubernetes --dead-node}. A node is cut once, because of its pause. */
  void measure(int runs, Consumer<String> say) {
    install();
    bindRole();
    List<String> victims = Plan.order(lab.plan().nodes(), lab.balancedIp()).subList(0, runs);
    for (String victim : victims) {
      lab.awaitSteadyAnew();
      lab.awaitWarmUp();
      awaitServed();
      Instant before = Instant.now();
      Cut cut = cut(victim);
      say.accept(
          String.format(
              Locale.ROOT,
              "%nPower cut of %s (%s): %d connections failed, the last one %.0f ms after the cut."
                  + " Kubernetes %s the node for ready.",
              victim,
              victim.equals(victims.getFirst()) ? "owns the IP" : "does not own the IP",
              cut.failed(),
              cut.lastFailed(),
              cut.nodeStillReady() ? "still takes" : "no longer takes"));
      log(others(victim), before).forEach(line -> say.accept("  " + line));
      if (!victim.equals(victims.getLast())) {
        lab.cluster().boot(victim);
        lab.cluster().node(victim).awaitReady();
      }
    }
  }
}
