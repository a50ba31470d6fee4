package dev.starling.chaos.kube.lab;

import dev.starling.chaos.bgp.router.KernelTable;
import dev.starling.chaos.kube.KubeCluster;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.Capture;
import dev.starling.chaos.observe.RequestClient;
import dev.starling.chaos.observe.WireFrame;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the client, and divides its requests and the moves of the IPs into phases. */
final class PlannedRecorder implements AutoCloseable {
  private final Map<String, String> policies;
  private final Map<String, String> nodes = new HashMap<>();
  private final Map<String, String> owners = new HashMap<>();
  private final List<PlannedPhase.Step> steps = new ArrayList<>();
  private final Capture capture;
  private final RequestClient client;
  private final Namespace namespace;
  private final @Nullable PlannedRouter router;
  private @Nullable RequestClient extra;
  private long sinceNanos = System.nanoTime();
  private Instant since = Instant.now();

  /** {@code policies} has the {@code externalTrafficPolicy} of each IP. */
  PlannedRecorder(
      KubeCluster cluster, Map<String, String> policies, @Nullable PlannedRouter router) {
    this.policies = new HashMap<>(policies);
    this.router = router;
    namespace = router == null ? cluster.network().client() : router.client();
    cluster.plan().nodes().forEach(node -> nodes.put(Plan.macOf(node), node));
    capture = new Capture(cluster.network().client(), policies.keySet());
    client = ask(List.copyOf(policies.keySet()));
  }

  private RequestClient ask(List<String> ips) {
    return new RequestClient(namespace, ips, Echo.STREAM_PORT, RequestClient.SLOW);
  }

  /** Returns where the client runs. */
  Namespace namespace() {
    return namespace;
  }

  /** Also asks these IPs, until the phase ends. */
  void include(List<String> ips, String policy) {
    ips.forEach(ip -> policies.put(ip, policy));
    extra = ask(ips);
  }

  /** Notes a step, and returns its time in the phase. */
  double step(String text) {
    steps.add(new PlannedPhase.Step(Millis.between(sinceNanos, System.nanoTime()), text));
    return steps.getLast().millis();
  }

  /** Ends a phase and begins the next, so that every request belongs to one. */
  PlannedPhase end(String name, Function<Instant, List<String>> log) {
    long began = sinceNanos;
    Instant beganAt = since;
    sinceNanos = System.nanoTime();
    since = Instant.now();
    List<RequestClient.Request> requests = new ArrayList<>(client.take());
    if (extra != null) {
      extra.close();
      requests.addAll(extra.take());
      extra = null;
    }
    List<PlannedPhase.Failure> failures = new ArrayList<>();
    for (RequestClient.Request each : requests) {
      if (each.failure() != null) {
        double millis = Millis.between(began, each.nanos());
        failures.add(
            new PlannedPhase.Failure(millis, policy(each.ip()), each.ip(), each.failure()));
      }
    }
    List<PlannedPhase.Step> taken = List.copyOf(steps);
    steps.clear();
    return new PlannedPhase(
        name,
        beganAt,
        Millis.between(began, sinceNanos),
        requests.size(),
        taken,
        router == null ? moves(began) : routeChanges(router, began),
        failures,
        failures.isEmpty() ? List.of() : log.apply(beganAt));
  }

  private List<PlannedPhase.Move> moves(long began) {
    List<PlannedPhase.Move> moves = new ArrayList<>();
    for (WireFrame frame : capture.since(began)) {
      if (frame.nanos() - sinceNanos >= 0) {
        break;
      }
      String node = nodes.getOrDefault(frame.mac(), frame.mac());
      String before = owners.put(frame.ip(), node);
      if (before != null && !before.equals(node)) {
        double millis = Millis.between(began, frame.nanos());
        moves.add(new PlannedPhase.Move(millis, policy(frame.ip()), frame.ip(), before, node));
      }
    }
    return moves;
  }

  private List<PlannedPhase.Move> routeChanges(PlannedRouter through, long began) {
    List<PlannedPhase.Move> moves = new ArrayList<>();
    for (String ip : policies.keySet()) {
      List<String> before = List.of();
      for (KernelTable.Change change : through.history(ip)) {
        List<String> after = through.nodesOf(change);
        if (change.nanos() - began >= 0 && change.nanos() - sinceNanos < 0) {
          double millis = Millis.between(began, change.nanos());
          moves.add(
              new PlannedPhase.Move(millis, policy(ip), ip, before.toString(), after.toString()));
        }
        before = after;
      }
    }
    return moves;
  }

  private String policy(String ip) {
    return Objects.requireNonNull(policies.get(ip));
  }

  @Override
  public void close() {
    if (extra != null) {
      extra.close();
    }
    client.close();
    capture.close();
  }
}
