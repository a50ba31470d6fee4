package dev.starling.core.step;

import dev.starling.core.Effect;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Delays a claim until the kernel has the address or the forwarding rule for the first packets.
 * Messages wait with the claim, because a draining owner takes an acknowledgement to mean that its
 * successor answers.
 */
public final class KernelWait {
  /**
   * The longest wait for the kernel. Netlink takes under a millisecond, unless the host is busy or
   * another process has the kernel's lock. A draining owner waits 1 s for its successor.
   */
  private static final long WAIT_NANOS = 750_000_000L;

  private static final int MESSAGES_MAX = 1_024;

  /** For each requested IP, the number of the first request to the kernel that included it. */
  private final Map<ServiceIp, Long> wantedSince = new HashMap<>();

  /** A later claim gets its whole wait, and not the rest of an earlier one's. */
  private final Map<ServiceIp, Long> deadlines = new HashMap<>();

  private final List<Effect> delayed = new ArrayList<>();
  private Set<ServiceIp> waiting = Set.of();
  private long requests;
  private long confirmed;

  /** Whether the messages have waited long enough, although later claims may still wait. */
  private boolean overdue;

  private long untilNanos = Instants.NEVER;

  /** Returns the IPs whose claims wait: an immutable set, and the same object until it changes. */
  public Set<ServiceIp> waiting() {
    return waiting;
  }

  /** Whether the kernel has yet to carry the last request out. */
  public boolean isPending() {
    return confirmed < requests;
  }

  public void claim(Set<ServiceIp> ips) {
    Set<ServiceIp> next = new HashSet<>(waiting);
    next.addAll(ips);
    waitFor(next);
  }

  public void retain(Set<ServiceIp> owned) {
    Set<ServiceIp> next = new HashSet<>(waiting);
    next.retainAll(owned);
    waitFor(next);
  }

  /** Records a request to the kernel for these IPs, and returns the request's number. */
  public long request(Set<ServiceIp> wanted) {
    requests++;
    wantedSince.keySet().retainAll(wanted);
    wanted.forEach(ip -> wantedSince.putIfAbsent(ip, requests));
    return requests;
  }

  /**
   * Starts the timeout of the wait, if the kernel has been sent a request for a waiting IP. Without
   * a lease no request is sent, and nothing is announced.
   */
  public void startWaiting(long nowNanos) {
    startWaiting(WAIT_NANOS, nowNanos);
  }

  /** Like {@link #startWaiting(long)} with another length. It never postpones the deadline. */
  public void startWaiting(long waitNanos, long nowNanos) {
    for (ServiceIp ip : waiting) {
      if (wantedSince.containsKey(ip)) {
        deadlines.merge(ip, nowNanos + waitNanos, Instants::earlier);
        untilNanos = Instants.earlier(untilNanos, nowNanos + waitNanos);
      }
    }
  }

  /** Records that the kernel has carried a request out, and returns whether any claim waited. */
  public boolean confirmed(long request) {
    confirmed = Math.max(confirmed, request);
    if (waiting.isEmpty()) {
      return false;
    }
    waitFor(new HashSet<>(waiting));
    return true;
  }

  public void expire(long nowNanos) {
    overdue = Instants.hasCome(untilNanos, nowNanos);
    if (overdue) {
      deadlines.keySet().retainAll(wantedSince.keySet());
      Set<ServiceIp> next = new HashSet<>(waiting);
      next.removeIf(ip -> Instants.hasCome(deadlines.getOrDefault(ip, Instants.NEVER), nowNanos));
      waitFor(next);
      untilNanos = deadlines.values().stream().reduce(Instants.NEVER, Instants::earlier);
    }
  }

  private void waitFor(Set<ServiceIp> next) {
    next.removeIf(ip -> wantedSince.getOrDefault(ip, Long.MAX_VALUE) <= confirmed);
    waiting = next.equals(waiting) ? waiting : Set.copyOf(next);
    deadlines.keySet().retainAll(waiting);
    untilNanos = waiting.isEmpty() ? Instants.NEVER : untilNanos;
  }

  /** Delays a step's messages to peers while a claim waits, and sends them in order afterwards. */
  public void delayMessages(StepEffects out) {
    if (untilNanos == Instants.NEVER && delayed.isEmpty()) {
      return;
    }
    delayed.addAll(out.takePeerMessages());
    if (untilNanos == Instants.NEVER
        || overdue
        || out.stop() != null
        || delayed.size() > MESSAGES_MAX) {
      out.sendDelayed(delayed);
      delayed.clear();
    }
  }

  public long deadlineNanos() {
    return untilNanos;
  }
}
