package dev.starling.core.absence.primary;

import dev.starling.core.Effect;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.step.StepEffects;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides when the <i>fence command</i> runs, which switches a missing host off so that its standby
 * can be promoted safely.
 *
 * <p>A host fences only the last primary, and that one fences no standby. But suppose that a pair
 * splits in the middle of a move from n1 to n2: each may take the other for the primary. If both
 * ran the command at once, both hosts would lose their power. Each then knows that it may be fenced
 * itself, and the two take turns that are longer than the command ({@link #isOwnTurn}).
 *
 * <p>A member whose demotion has failed is fenced too. It first gets a moment to take the service
 * back, as it does after a move that the operator can simply repeat.
 *
 * <p>A failed command is repeated after a pause. A success is declared to the members, because one
 * without a fence command would otherwise withhold its vote. See {@code FencesTest}.
 */
final class Fences {
  private static final long RETRY_NANOS = 5_000_000_000L;

  /** A command may start in this first part of a turn. */
  private static final long WINDOW_NANOS = 5_000_000_000L;

  /** The two hosts may notice their split this far apart. */
  private static final long SKEW_NANOS = 2_000_000_000L;

  /** A success is declared this long, for the voters that have no fence command. */
  private static final long DECLARED_NANOS = 10_000_000_000L;

  private static final long TAKE_BACK_NANOS = 2_000_000_000L;

  private static final int DECLARED_MAX = 16;

  private final String node;
  private long timeoutNanos;
  private final Set<String> running = new HashSet<>();
  private final Map<String, Long> failedNanos = new HashMap<>();
  private final Map<String, Long> undemotedNanos = new HashMap<>();
  private final SortedMap<String, Long> succeededNanos = new TreeMap<>();

  Fences(String node) {
    this.node = node;
  }

  /** Sets how long the command may run; 0 if there is none. */
  void configure(long nanos) {
    timeoutNanos = nanos;
  }

  boolean exist() {
    return timeoutNanos > 0;
  }

  long timeoutNanos() {
    return timeoutNanos;
  }

  /** Whether it is this host's turn, so long after the split. */
  boolean isOwnTurn(SortedSet<String> hosts, long sinceSplitNanos) {
    long turnNanos = WINDOW_NANOS + timeoutNanos + SKEW_NANOS;
    return sinceSplitNanos / turnNanos % hosts.size() == hosts.headSet(node).size()
        && sinceSplitNanos % turnNanos < WINDOW_NANOS;
  }

  /** Starts the command, unless it runs or has just failed. */
  void fence(String peer, long nowNanos, StepEffects out) {
    Long failed = failedNanos.get(peer);
    if ((failed == null || nowNanos - failed >= RETRY_NANOS) && running.add(peer)) {
      out.frame(new Effect.ServePrimaries(new PrimaryRequest.Fence(peer)));
    }
  }

  /** The same for a member whose demotion has failed. */
  void fenceMember(String peer, long nowNanos, StepEffects out) {
    long sinceNanos = undemotedNanos.computeIfAbsent(peer, _ -> nowNanos);
    if (nowNanos - sinceNanos >= TAKE_BACK_NANOS && !succeededNanos.containsKey(peer)) {
      fence(peer, nowNanos, out);
    }
  }

  /** Takes the operator's word in place of a command. */
  void confirm(String peer, long nowNanos) {
    succeededNanos.put(peer, nowNanos);
  }

  void ended(PrimaryReport.FenceEnded end, long nowNanos) {
    running.remove(end.node());
    failedNanos.remove(end.node());
    (end.succeeded() ? succeededNanos : failedNanos).put(end.node(), nowNanos);
  }

  /** Whether the first attempt for a peer is still under way. */
  boolean isTrying(String peer) {
    return running.contains(peer) && !failedNanos.containsKey(peer);
  }

  /**
   * Forgets the hosts that are back, and the successes that the voters have had time to hear.
   *
   * @param suspect tests whether a host is missing, or its demotion has failed
   */
  void forget(Predicate<String> suspect, long nowNanos) {
    failedNanos.keySet().removeIf(suspect.negate());
    undemotedNanos.keySet().removeIf(suspect.negate());
    succeededNanos.keySet().removeIf(suspect.negate());
    succeededNanos.values().removeIf(nanos -> nowNanos - nanos >= DECLARED_NANOS);
  }

  List<String> declared() {
    return succeededNanos.keySet().stream().limit(DECLARED_MAX).toList();
  }
}
