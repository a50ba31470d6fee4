package dev.starling.chaos.kube.lab;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the client saw of one piece of planned work. Times are milliseconds since {@code began}.
 *
 * @param steps what the operator did
 * @param log the speakers' log if a request failed
 */
record PlannedPhase(
    String name,
    Instant began,
    double millis,
    int requests,
    List<Step> steps,
    List<Move> moves,
    List<Failure> failures,
    List<String> log) {
  private static final int FAILURES_SHOWN = 200;

  record Step(double millis, String text) {}

  /** The client's cable carried a claim for {@code ip} by another node, or its route changed. */
  record Move(double millis, String policy, String ip, String from, String to) {}

  record Failure(double millis, String policy, String ip, String cause) {}

  /** Returns the moves of the IPs with this {@code externalTrafficPolicy}. */
  List<Move> moves(String policy) {
    return moves.stream().filter(move -> move.policy.equals(policy)).toList();
  }

  /** Returns a summary, and then all events in the order of time. */
  String describe() {
    Stream<Step> moved =
        moves.stream()
            .map(it -> line(it.millis, it.ip, it.policy, "moves from " + it.from + " to " + it.to));
    Stream<Step> failed =
        failures.stream()
            .limit(FAILURES_SHOWN)
            .map(it -> line(it.millis, it.ip, it.policy, "FAILED, " + it.cause));
    Stream<String> events =
        Stream.of(steps.stream(), moved, failed)
            .flatMap(each -> each)
            .sorted(Comparator.comparingDouble(Step::millis))
            .map(it -> String.format(Locale.ROOT, "%7.3f s  %s", it.millis / 1000, it.text));
    String summary =
        String.format(
            Locale.ROOT,
            "%s: %d of %d requests failed in %.0f s from %s",
            name,
            failures.size(),
            requests,
            millis / 1000,
            began);
    return Stream.of(Stream.of(summary), events, log.stream())
        .flatMap(each -> each)
        .collect(Collectors.joining("\n  "));
  }

  private static Step line(double millis, String ip, String policy, String text) {
    return new Step(millis, ip + " (" + policy + ") " + text);
  }
}
