package dev.starling.chaos.kube.lab;

import dev.starling.chaos.kube.KubeCluster;
import dev.starling.chaos.measure.Millis;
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

/** Runs the client, and divides its requests and the claims on its cable into phases. */
final class PlannedRecorder implements AutoCloseable {
  private final Map<String, String> policies;
  private final Map<String, String> nodes = new HashMap<>();
  private final Map<String, String> owners = new HashMap<>();
  private final List<PlannedPhase.Step> steps = new ArrayList<>();
  private final Capture capture;
  private final RequestClient client;
  private long sinceNanos = System.nanoTime();
  private Instant since = Instant.now();

  /** {@code policies} has the {@code externalTrafficPolicy} of each IP. */
  PlannedRecorder(KubeCluster cluster, Map<String, String> policies) {
    this.policies = policies;
    cluster.plan().nodes().forEach(node -> nodes.put(Plan.macOf(node), node));
    capture = new Capture(cluster.network().client(), policies.keySet());
    client =
        new RequestClient(
            cluster.network().client(),
            List.copyOf(policies.keySet()),
            Echo.STREAM_PORT,
            RequestClient.SLOW);
  }

  void step(String text) {
    steps.add(new PlannedPhase.Step(Millis.between(sinceNanos, System.nanoTime()), text));
  }

  /** Ends a phase and begins the next, so that every request belongs to one. */
  PlannedPhase end(String name, Function<Instant, List<String>> log) {
    long began = sinceNanos;
    Instant beganAt = since;
    sinceNanos = System.nanoTime();
    since = Instant.now();
    List<RequestClient.Request> requests = client.take();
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
        moves(began),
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

  private String policy(String ip) {
    return Objects.requireNonNull(policies.get(ip));
  }

  @Override
  public void close() {
    client.close();
    capture.close();
  }
}
