package dev.starling.core.health;

import static dev.starling.core.health.Mandate.NOT_CONFIGURED;
import static dev.starling.core.health.Mandate.SILENT;
import static dev.starling.core.health.Mandate.START;
import static dev.starling.core.health.Mandate.UNHEALTHY;

import dev.starling.core.health.Transitions.Change;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Derives the transitions of one service, with their reasons, from the owners of its IPs.
 *
 * <p>Suppose that n1 owns an IP, and releases it for a moment while it merges with a node that
 * returns. If the commands followed each election, {@code onRelease} would stop the application,
 * and {@code onClaim} would start it again. So a lost IP without a certain owner is in
 * <i>doubt</i>, and counts as released only after a wait, by default 1 s ({@code
 * ServiceTrackerTest.anOwnerThatLetsGoForAMomentRunsNothing}). The wait ends at once if a peer has
 * claimed the IP, or if a settled election names another owner.
 *
 * <p>A lost IP whose connections still drain is not released either, because they need the
 * application. The IPs of a {@code together} service change as one, so that one command runs for
 * all of them.
 */
public final class ServiceTracker {
  /**
   * What the speaker knows at one moment.
   *
   * @param members the nodes in the view
   * @param settled false while the speaker settles, and so names other owners for its own IPs
   * @param silence why the node serves no IP, whatever the election says; null if it may serve
   * @param draining the lost IPs whose connections still need the application
   * @param takenOver the IPs that a peer is known to have claimed, so that a loss is final
   */
  public record Situation(
      Map<ServiceIp, String> owners,
      Set<String> members,
      boolean settled,
      @Nullable String silence,
      Set<ServiceIp> draining,
      Set<ServiceIp> takenOver) {}

  private final String node;
  private final Transitions transitions = new Transitions();
  private final Map<ServiceIp, String> lastOwners = new HashMap<>();
  private final Map<ServiceIp, Long> doubtedNanos = new HashMap<>();
  private List<ServiceIp> ips = List.of();
  private boolean together;
  private long decidedNanos;
  private long patienceNanos = Delays.RECLAIM_NANOS;

  /** Creates the tracker of a service without IPs. */
  public ServiceTracker(String node) {
    this.node = node;
  }

  /** Returns the changes that wait for a command. */
  public Transitions transitions() {
    return transitions;
  }

  /**
   * Sets the IPs of the service.
   *
   * @param decidedNanos when a new IP that still has no owner counts as released
   */
  public void configure(List<ServiceIp> next, boolean together, long decidedNanos) {
    Set<ServiceIp> kept = Set.copyOf(next);
    if (!Set.copyOf(ips).containsAll(kept)) {
      this.decidedNanos = decidedNanos;
    }
    ips = List.copyOf(next);
    this.together = together;
    lastOwners.keySet().retainAll(kept);
    doubtedNanos.keySet().retainAll(kept);
    if (together && next.stream().anyMatch(ip -> Boolean.TRUE.equals(transitions.owns(ip)))) {
      // The service stays here, and onRelease would demote it.
      transitions.forget(kept);
    }
    transitions.retain(kept, NOT_CONFIGURED);
  }

  /** Sets when a new IP that still has no owner counts as released. */
  void decideAt(long nanos) {
    decidedNanos = nanos;
  }

  /** Sets how long an IP without another owner may be away before it counts as released. */
  void waitFor(long nanos) {
    patienceNanos = nanos;
  }

  /** Records each IP whose state has changed. */
  public void update(Situation now, boolean healthy, long nowNanos) {
    String shared = together ? sharedOwner(now.owners()) : null;
    boolean drains = together && ips.stream().anyMatch(now.draining()::contains);
    boolean allTaken = together && ips.stream().anyMatch(now.takenOver()::contains);
    for (ServiceIp ip : ips) {
      String owner = together ? shared : now.owners().get(ip);
      if (!node.equals(owner) && (drains || now.draining().contains(ip))) {
        doubtedNanos.remove(ip);
        if (owner != null && now.settled()) {
          lastOwners.put(ip, owner);
        }
        continue;
      }
      boolean first = transitions.owns(ip) == null;
      boolean taken = allTaken || now.takenOver().contains(ip);
      if (now.silence() == null && !taken && waitOutDoubt(ip, owner, now.settled(), nowNanos)) {
        continue;
      }
      doubtedNanos.remove(ip);
      if (now.silence() != null) {
        transitions.record(ip, new Change(false, now.silence(), ""));
      } else if (node.equals(owner)) {
        transitions.record(ip, claim(lastOwners.get(ip), now.members()));
      } else if (!first || (owner != null && now.settled()) || nowNanos - decidedNanos >= 0) {
        String reason = first ? START : !healthy ? UNHEALTHY : owner == null ? SILENT : "moved";
        transitions.record(ip, new Change(false, reason, owner == null ? "" : owner));
      }
      // A win without a permit is no ownership, and a starting speaker names false owners.
      if (owner != null && (node.equals(owner) ? now.silence() == null : !first || now.settled())) {
        lastOwners.put(ip, owner);
      }
    }
  }

  /** For a speaker that still starts: releases only the IPs that a peer has claimed. */
  void releaseTakenOver(
      Map<ServiceIp, String> owners, Set<ServiceIp> takenOver, Set<ServiceIp> draining) {
    for (List<ServiceIp> unit : together ? List.of(ips) : ips.stream().map(List::of).toList()) {
      if (unit.stream().anyMatch(takenOver::contains)
          && unit.stream().noneMatch(draining::contains)) {
        for (ServiceIp ip : unit) {
          String owner = owners.getOrDefault(ip, "");
          transitions.record(ip, new Change(false, START, owner));
          if (!owner.isEmpty() && !owner.equals(node)) {
            lastOwners.put(ip, owner);
          }
        }
      }
    }
  }

  /**
   * Starts the wait if a lost IP has no certain owner, and returns whether that wait still runs.
   */
  private boolean waitOutDoubt(
      ServiceIp ip, @Nullable String owner, boolean settled, long nowNanos) {
    boolean lost = Boolean.TRUE.equals(transitions.owns(ip)) && !node.equals(owner);
    return lost
        && (owner == null || !settled)
        && nowNanos - doubtedNanos.computeIfAbsent(ip, _ -> nowNanos) < patienceNanos;
  }

  /** Returns whether {@link #update} may record a change by time alone. */
  public boolean hasDoubts() {
    return !doubtedNanos.isEmpty();
  }

  /** Returns when the next doubt ends. */
  long deadlineNanos() {
    long next = Instants.NEVER;
    for (long sinceNanos : doubtedNanos.values()) {
      next = Instants.earlier(next, sinceNanos + patienceNanos);
    }
    return next;
  }

  /** Returns whether the service has exactly these IPs. */
  public boolean has(List<ServiceIp> others) {
    return Set.copyOf(ips).equals(Set.copyOf(others));
  }

  /** A speaker without a quorum claims the IPs one by one, yet the service changes once. */
  private @Nullable String sharedOwner(Map<ServiceIp, String> owners) {
    String other = null;
    for (ServiceIp ip : ips) {
      String owner = owners.get(ip);
      if (node.equals(owner)) {
        return node;
      }
      other = other == null ? owner : other;
    }
    return other;
  }

  private Change claim(@Nullable String previous, Set<String> members) {
    if (previous == null) {
      return new Change(true, START, "");
    }
    if (previous.equals(node)) {
      return new Change(true, "resumed", "");
    }
    return new Change(true, members.contains(previous) ? "moved" : "failover", previous);
  }
}
