package dev.starling.core.ownership.placement;

import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.ServicePlan;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Hides the results of a paused service's checks and probes from the election.
 *
 * <p>Suppose that an operator runs {@code starling pause} on the owner n1, and then stops the
 * application for maintenance. Its checks fail, and without this class the IP would move to n2.
 * During the pause n1 declares itself healthy, and a problem in the status says so.
 *
 * <p>A pause applies only on the owner, and makes it no better than healthy, so it never brings an
 * IP to this node. It ends at its time, or when the IP has moved for another reason. PauseSimTest
 * shows that.
 */
final class Pauses {
  /** A speaker that has just settled may name another owner until its peers have acknowledged. */
  private static final long MOVE_NANOS = 3_000_000_000L;

  private static final class Pause {
    Event.Paused request;
    boolean applies;
    long movedNanos = Instants.NEVER;

    Pause(Event.Paused request) {
      this.request = request;
    }
  }

  private final LocalRank rank;
  private final Map<String, Pause> pauses = new TreeMap<>();
  private final Map<String, Event.HealthChanged> results = new HashMap<>();
  private List<ServicePlan> services = List.of();

  Pauses(LocalRank rank) {
    this.rank = rank;
  }

  /** Returns the event as the health is to see it. */
  Event filter(Event event) {
    switch (event) {
      case Event.PlanChanged changed -> {
        services = changed.plan().services();
        if (!results.isEmpty()) {
          results.keySet().retainAll(changed.placement().services().keySet());
        }
      }
      case Event.Paused request ->
          pauses.computeIfAbsent(request.service(), _ -> new Pause(request)).request = request;
      case Event.HealthChanged result -> {
        results.put(result.service(), result);
        return masked(result);
      }
      default -> {}
    }
    return event;
  }

  private Event masked(Event.HealthChanged result) {
    Pause pause = pauses.get(result.service());
    return pause == null || !pause.applies
        ? result
        : new Event.HealthChanged(result.service(), ServiceHealth.HEALTHY, 0, 0, result.lagNanos());
  }

  /** Begins the pauses of the services that this node has, and ends those that are over. */
  void advance(HealthChallenges.Role role, long nowNanos, StepEffects out) {
    if (pauses.isEmpty()) {
      return;
    }
    Set<ServiceIp> paused = new HashSet<>();
    for (Pause pause : List.copyOf(pauses.values())) {
      String service = pause.request.service();
      List<ServiceIp> ips =
          services.stream()
              .filter(it -> it.name().equals(service))
              .flatMap(it -> it.ips().stream())
              .toList();
      boolean here =
          ips.stream()
              .anyMatch(
                  ip -> role.node().equals(role.owners().get(ip)) || role.inherited().contains(ip));
      boolean elsewhere =
          !here && role.candidate() && ips.stream().anyMatch(role.owners()::containsKey);
      pause.movedNanos =
          elsewhere ? Instants.earlier(pause.movedNanos, nowNanos + MOVE_NANOS) : Instants.NEVER;
      boolean moved = Instants.hasCome(pause.movedNanos, nowNanos);
      boolean over = moved || Instants.hasCome(pause.request.endNanos(), nowNanos);
      apply(pause, !over && (here || pause.applies), nowNanos);
      if (over) {
        pauses.remove(service);
        out.note(new Note.PauseEnded(service, pause.request.endNanos(), moved));
      } else if (pause.applies) {
        paused.addAll(ips);
      }
    }
    rank.ignoreProbes(paused);
  }

  private void apply(Pause pause, boolean applies, long nowNanos) {
    Event.HealthChanged result = results.get(pause.request.service());
    boolean changes = pause.applies != applies;
    pause.applies = applies;
    if (changes && result != null) {
      rank.health().handle(masked(result), nowNanos);
    }
  }

  List<Problem> problems() {
    return pauses.values().stream()
        .filter(pause -> pause.applies)
        .map(
            pause ->
                ProblemCode.SERVICE_PAUSED.of(
                    "The service %s is paused until %s, so a failing check does not move it."
                        .formatted(pause.request.service(), pause.request.until()),
                    "After the work, run `starling resume "
                        + pause.request.service()
                        + "` on its owner."))
        .toList();
  }

  long deadlineNanos() {
    long next = Instants.NEVER;
    for (Pause pause : pauses.values()) {
      next = Instants.earlier(next, Instants.earlier(pause.request.endNanos(), pause.movedNanos));
    }
    return next;
  }
}
