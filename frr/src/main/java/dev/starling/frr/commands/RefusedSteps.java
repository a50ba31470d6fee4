package dev.starling.frr.commands;

import dev.starling.frr.model.Routing;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The steps that a daemon refuses, and when each is tried again. */
public final class RefusedSteps {
  private static final long FIRST_DELAY_NANOS = 250_000_000L;
  private static final long DELAY_MAX_NANOS = 30_000_000_000L;
  private static final int TEXT_MAX = 200;

  private record Refusal(String message, long delayNanos, long retryNanos) {}

  /** By the step's text, so that a corrected step is tried at once. */
  private final Map<List<List<String>>, Refusal> refusals = new LinkedHashMap<>();

  /** Returns the differ's next steps, without those that must wait. */
  public List<Step> next(Differ differ, Routing desired, long now) {
    if (refusals.isEmpty()) {
      return differ.next(desired, _ -> true);
    }
    Set<List<List<String>>> waiting = new HashSet<>();
    List<Step> steps = differ.next(desired, step -> !waits(step, now) || skip(step, waiting));
    if (steps.isEmpty()) {
      // The differ has offered all that is missing, so the other steps are done or obsolete.
      refusals.keySet().retainAll(waiting);
    }
    return steps;
  }

  private boolean waits(Step step, long now) {
    Refusal refusal = refusals.get(key(step));
    return refusal != null && refusal.retryNanos - now > 0;
  }

  private static boolean skip(Step step, Set<List<List<String>>> waiting) {
    waiting.add(key(step));
    return false;
  }

  /** Records that the daemon gave {@code answer} to one command of the step. */
  public void add(Step step, String command, String answer, long now) {
    Refusal last = refusals.get(key(step));
    long delay = last == null ? FIRST_DELAY_NANOS : Math.min(2 * last.delayNanos, DELAY_MAX_NANOS);
    String place = step.context().isEmpty() ? "" : step.context().getLast() + ": ";
    String reason = Step.isSecret(command) || answer.isBlank() ? "refused" : shorten(answer);
    String message = place + shorten(Step.redact(command)) + ": " + reason;
    refusals.put(key(step), new Refusal(message, delay, now + delay));
  }

  /** Whether a refused step may be tried again. */
  public boolean isDue(long now) {
    return refusals.values().stream().anyMatch(each -> each.retryNanos - now <= 0);
  }

  /** Returns each refused command with its answer, without passwords. */
  public List<String> messages() {
    return refusals.values().stream().map(Refusal::message).toList();
  }

  private static List<List<String>> key(Step step) {
    return List.of(step.context(), step.commands());
  }

  private static String shorten(String text) {
    String line = text.replaceAll("[^!-~]+", " ").strip();
    return line.length() > TEXT_MAX ? line.substring(0, TEXT_MAX) + "..." : line;
  }
}
