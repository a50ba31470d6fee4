package dev.starling.speaker.kube.deadnode.rules;

import dev.starling.speaker.core.time.Instants;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One absence of a node's speaker, from the view without it until its Pods are dealt with. */
final class Departure {
  private static final long WINDOW_MILLIS = 60_000;

  /** A guard that holds for less is part of a normal failover, and is not reported. */
  private static final long PATIENCE_MILLIS = 3_000;

  private static final long ASK_AGAIN_MILLIS = 40;
  private static final long ASK_LATER_MILLIS = 1_000;
  private static final long REVISIT_MILLIS = 5_000;

  private final String node;
  private final Host host;
  private final long leftNanos;
  private final Timer confirmed = new Timer();
  private final Timer askPause = new Timer();
  private final Timer rest = new Timer();
  private final Set<Guard> vetoes = EnumSet.noneOf(Guard.class);
  private final Set<Guard> reported = EnumSet.noneOf(Guard.class);
  private final Map<Guard, Long> heldSince = new EnumMap<>(Guard.class);
  private final Set<PodRef> attempted = new HashSet<>();
  private Action.@Nullable Ask asking;
  private boolean declared;

  Departure(String node, Host host, long nowNanos) {
    this.node = node;
    this.host = host;
    leftNanos = nowNanos;
  }

  String node() {
    return node;
  }

  long leftNanos() {
    return leftNanos;
  }

  /** Returns the guards that hold because of what is known of this host. */
  Set<Guard> objections(long nowNanos) {
    Set<Guard> held = EnumSet.noneOf(Guard.class);
    held.addAll(vetoes);
    Map.of(
            Guard.SPEAKER_LEFT, !host.wasSuspected(),
            Guard.PORT_CLOSED, host.hasCrashed(),
            Guard.TOO_LATE, Instants.millisBetween(leftNanos, nowNanos) >= WINDOW_MILLIS,
            Guard.HOST_ANSWERS, host.hasAnswered(),
            Guard.NOT_PROBED, !host.isSilent(nowNanos),
            Guard.NOT_CONFIRMED, !confirmed.isRunning(nowNanos))
        .forEach(
            (guard, holds) -> {
              if (holds) {
                held.add(guard);
              }
            });
    return held;
  }

  /** Starts this speaker's probe and those of its peers, unless their results are fresh. */
  void gatherEvidence(Set<String> probers, long nowNanos, Outbox out) {
    host.want(nowNanos);
    if (asking == null && !confirmed.isRunning(nowNanos) && !askPause.isRunning(nowNanos)) {
      var request = new Action.Ask(node, probers, nowNanos);
      asking = request;
      out.add(request);
    }
  }

  void testified(Input.Testified input, long nowNanos) {
    if (!input.request().equals(asking)) {
      return;
    }
    asking = null;
    List<Testimony> answers = input.answers();
    if (answers.contains(Testimony.ALIVE)) {
      vetoes.add(Guard.HOST_ANSWERS);
    }
    if (answers.contains(Testimony.PAUSED)) {
      vetoes.add(Guard.PAUSED);
    }
    if (answers.contains(Testimony.SILENT)) {
      confirmed.start(input.request().sentNanos(), Host.EVIDENCE_MILLIS);
    }
    // Just after a failover a busy prober may miss a question.
    boolean soon =
        answers.contains(Testimony.PENDING)
            || answers.contains(Testimony.SILENT)
            || Instants.millisBetween(leftNanos, nowNanos) < ASK_LATER_MILLIS;
    askPause.start(nowNanos, soon ? ASK_AGAIN_MILLIS : ASK_LATER_MILLIS);
  }

  /** Reports the first of the guards, once, when it has held for a while. */
  void waitFor(Set<Guard> held, long nowNanos, Outbox out) {
    heldSince.keySet().retainAll(held);
    held.forEach(guard -> heldSince.putIfAbsent(guard, nowNanos));
    // Without the authority to act, this speaker has gathered no evidence.
    heldSince.entrySet().stream()
        .min(Comparator.comparing(each -> isAboutEvidence(each.getKey())))
        .filter(each -> Instants.millisBetween(each.getValue(), nowNanos) >= PATIENCE_MILLIS)
        .ifPresent(each -> report(each.getKey(), "the Pods", out));
  }

  private static boolean isAboutEvidence(Guard guard) {
    return guard == Guard.NOT_PROBED || guard == Guard.NOT_CONFIRMED;
  }

  void report(Guard guard, String what, Outbox out) {
    if (reported.add(guard)) {
      out.skipped(node, guard, what);
    }
  }

  /** Logs, once, that all guards on the node have passed. */
  void declareDead(long nowNanos, Outbox out) {
    if (!declared) {
      declared = true;
      long millis = Instants.millisBetween(leftNanos, nowNanos);
      String text =
          "two speakers find the host of " + node + " dead, " + millis + " ms after it left";
      out.log("dead-node-confirmed", true, node, text);
    }
  }

  void attempt(PodRef pod) {
    attempted.add(pod);
  }

  boolean wasAttempted(PodRef pod) {
    return attempted.contains(pod);
  }

  void retry(PodRef pod) {
    attempted.remove(pod);
  }

  /** Waits for the spared Pods' Services to gain another endpoint. */
  void revisitLater(long nowNanos) {
    heldSince.clear();
    rest.start(nowNanos, REVISIT_MILLIS);
  }

  boolean isResting(long nowNanos) {
    return rest.isRunning(nowNanos);
  }
}
