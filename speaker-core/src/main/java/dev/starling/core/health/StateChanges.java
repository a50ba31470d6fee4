package dev.starling.core.health;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a host's state for one service that wait for {@code onStateChange}. Changes are
 * merged but never dropped, so each starts where the one before it ended.
 *
 * <p>Suppose that a check of the standby n2 flaps, and {@code onStateChange} sends a mail. One run
 * for each change would flood the operator, and an unbounded queue would report states that are
 * long past. So after a burst of eight, n2 reports one merged change every 10 s, and the last
 * report has its true state. A change to or from the owner never waits for that pace. See {@code
 * StateChangesTest.flappingIsPacedAndEndsInTheTrueState} and {@code aMoveIsNeitherPacedNorMerged}.
 */
final class StateChanges {
  /** The most changes that wait, and the most that are reported without a pause. */
  static final int BURST = 8;

  /** The time between two reports of a standby after a burst. */
  static final long PACE_NANOS = 10_000_000_000L;

  /** The pause before each repeat of a command that has failed. */
  private static final List<Duration> RETRY_PAUSES =
      List.of(Duration.ofSeconds(10), Duration.ofSeconds(60));

  /** How long a change must last if the host may be about to take its IPs back. */
  private static final long HOLD_NANOS = 2_000_000_000L;

  /**
   * The host owns no IP, but still has connections.
   *
   * @param peer the next owner; empty if there is none
   * @param released whether {@code onRelease} follows the drain
   */
  record Drain(String peer, boolean released) {}

  private final List<StateChange> waiting = new ArrayList<>();

  /** The state after the last recorded change. */
  private HostState state;

  /** The last claim or release, until the state has followed it. */
  private Transitions.@Nullable Change cause;

  /** The state that {@code onClaim} or {@code onRelease} got, until the state has followed it. */
  private @Nullable HostState commanded;

  /** The peer that got the IPs last, from which they may return during their drain. */
  private String successor = "";

  private boolean linked = true;

  /** Whether the host has lacked its link since it became faulty. */
  private boolean lostLink;

  private long heldUntilNanos = Instants.NEVER;

  /** When a whole burst is available again. */
  private long restedNanos = Instants.NEVER;

  /** The latest change, while its command has failed and will be repeated. */
  private @Nullable StateChange retry;

  private long retryNanos;
  private int retries;

  /** Starts from the state that the previous speaker has reported last. */
  StateChanges(HostState reported) {
    state = reported;
  }

  /** Takes a claim or a release. If it has a command, that supersedes the waiting changes. */
  void ownershipChanged(Transitions.Change change, boolean hasCommand) {
    cause = change;
    retry = hasCommand ? null : retry;
    if (hasCommand) {
      waiting.replaceAll(StateChange::asHandled);
    }
  }

  /** Takes the state that an {@code onClaim} or {@code onRelease} has run with. */
  void commandEnded(HostState given) {
    commanded = given;
  }

  /** Takes whether the host has a link for the service, which is a reason of the next change. */
  void linkIs(boolean usable) {
    linked = usable;
  }

  /**
   * Ends a fault at once, even if the host has claimed the IPs already. Without other commands, a
   * script for the standby may have to prepare what the one for the owner needs.
   */
  void recover() {
    if (state == HostState.FAULTY) {
      add(new StateChange(state, HostState.STANDBY, recovery(), "", List.of(), false));
      state = HostState.STANDBY;
    }
  }

  private String recovery() {
    return lostLink ? "link-returned" : "recovered";
  }

  /** Records the present state. A recovery, and a drain without a successor, must first last. */
  void observe(HostState next, List<ServiceIp> owned, @Nullable Drain drain, long nowNanos) {
    boolean recovers = state == HostState.FAULTY && next == HostState.STANDBY && cause == null;
    if (recovers || (state == HostState.OWNER && drain != null && drain.peer.isEmpty())) {
      heldUntilNanos = Instants.earlier(heldUntilNanos, nowNanos + HOLD_NANOS);
      if (!Instants.hasCome(heldUntilNanos, nowNanos)) {
        return;
      }
    }
    record(next, owned, drain);
  }

  /** Records the present state. */
  void record(HostState next, List<ServiceIp> owned, @Nullable Drain drain) {
    if (next != state || (commanded != null && commanded != next)) {
      String peer = cause != null ? cause.peer() : drain != null ? drain.peer : "";
      peer = cause == null && next == HostState.OWNER ? successor : peer;
      boolean handled = commanded == next || (drain != null && drain.released);
      add(new StateChange(state, next, reasonOf(next, peer), peer, owned, handled));
    }
    if (next == HostState.OWNER) {
      successor = "";
    } else if (drain != null && !drain.peer.isEmpty()) {
      successor = drain.peer;
    }
    lostLink = next == HostState.FAULTY && (!linked || (lostLink && state == next));
    state = next;
    cause = null;
    commanded = null;
    heldUntilNanos = Instants.NEVER;
  }

  private String reasonOf(HostState next, String peer) {
    if (state == HostState.STOPPED) {
      return Mandate.START;
    }
    if (next == HostState.FAULTY && !linked) {
      return "link-lost";
    }
    if (cause != null) {
      return cause.reason();
    }
    return switch (next) {
      case FAULTY -> Mandate.UNHEALTHY;
      case STANDBY -> state != HostState.OWNER ? recovery() : peer.isEmpty() ? "silent" : "moved";
      // The IPs have returned during their drain.
      case OWNER, STOPPED -> peer.isEmpty() ? "resumed" : "moved";
    };
  }

  /**
   * Records the last change. It replaces the waiting ones, since a stop has little time.
   *
   * @param released whether {@code onRelease} is responsible for the end, whatever state it gets
   */
  void end(String reason, boolean released) {
    if (state != HostState.STOPPED) {
      String peer = cause == null ? "" : cause.peer();
      boolean handled = released || commanded == HostState.STOPPED;
      add(new StateChange(state, HostState.STOPPED, reason, peer, List.of(), handled));
      mergeDownTo(1);
    }
    state = HostState.STOPPED;
    cause = null;
    commanded = null;
  }

  /** Whether the host runs as no owner, and has claimed nothing since it was recorded so. */
  boolean hasGivenUp() {
    return cause == null && (state == HostState.STANDBY || state == HostState.FAULTY);
  }

  /** Whether a command has run since the last recorded state. */
  boolean followsCommand() {
    return commanded != null;
  }

  /** Whether no change is left to report after {@link #end}. */
  boolean hasEnded() {
    return state == HostState.STOPPED && waiting.isEmpty();
  }

  /**
   * Takes the next change; null if there is none, or if it must wait for the pace. A move never
   * waits, because its script may start the application.
   */
  @Nullable StateChange poll(long nowNanos) {
    if (waiting.isEmpty()) {
      return null;
    }
    long debtNanos = restedNanos == Instants.NEVER ? 0 : Math.max(0, restedNanos - nowNanos);
    if (debtNanos > (BURST - 1) * PACE_NANOS && state != HostState.STOPPED) {
      while (waiting.size() > 1
          && !waiting.getFirst().concernsOwner()
          && !waiting.get(1).concernsOwner()) {
        waiting.addFirst(waiting.removeFirst().mergedWith(waiting.removeFirst()));
      }
      if (waiting.stream().noneMatch(StateChange::concernsOwner)) {
        return null;
      }
    }
    restedNanos = nowNanos + Math.min(debtNanos + PACE_NANOS, BURST * PACE_NANOS);
    retries = 0;
    return waiting.removeFirst();
  }

  /** Takes a failed command. Only the latest change is repeated, since a later one outdates it. */
  void failed(StateChange change, long nowNanos) {
    if (waiting.isEmpty()
        && cause == null
        && state != HostState.STOPPED
        && retries < RETRY_PAUSES.size()) {
      retry = change;
      retryNanos = nowNanos + RETRY_PAUSES.get(retries++).toNanos();
    }
  }

  /** Takes the change whose command is due to be repeated, or null. */
  @Nullable StateChange pollRetry(long nowNanos) {
    StateChange due = Instants.hasCome(retryNanos, nowNanos) ? retry : null;
    retry = due == null ? retry : null;
    return due;
  }

  private void add(StateChange change) {
    retry = null;
    waiting.add(change);
    mergeDownTo(BURST);
  }

  private void mergeDownTo(int size) {
    while (waiting.size() > size) {
      StateChange last = waiting.removeLast();
      waiting.add(waiting.removeLast().mergedWith(last));
    }
  }
}
