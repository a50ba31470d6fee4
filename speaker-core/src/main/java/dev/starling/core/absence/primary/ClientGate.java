package dev.starling.core.absence.primary;

import dev.starling.core.Effect;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.absence.primary.protocol.Role;
import dev.starling.core.absence.primary.protocol.State;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Makes the IPs of a primary the last thing to start, and the first to stop.
 *
 * <p>Suppose that a file server moves from n1 to n2. While n1 unmounts the disk, or n2 has yet to
 * mount it, the server refuses each client that reaches it, and the client takes that for a final
 * answer. So an IP is announced only while its host {@link State#serves}. A client may still have
 * the MAC address of another host, so the kernel of that host drops the packets for the IP. The
 * commands wait until it does, and the announcements until it has stopped.
 */
final class ClientGate {
  /** A cut-off primary has under a second for its demotion, so a slow kernel delays it little. */
  private static final long PATIENCE_NANOS = 100_000_000L;

  private Set<ServiceIp> blocked = Set.of();

  /** What the kernel blocked before the requests that it has yet to confirm. */
  private Set<ServiceIp> applied = Set.of();

  private Set<ServiceIp> unserved = Set.of();
  private long version;
  private long deadlineNanos = Instants.NEVER;

  void confirmed(long confirmed) {
    if (confirmed == version) {
      applied = blocked;
      deadlineNanos = Instants.NEVER;
    }
  }

  /** Follows the roles, and returns whether {@link #unserved} has changed. */
  boolean update(List<Replica> replicas, long nowNanos, StepEffects out) {
    Set<ServiceIp> next = new HashSet<>();
    for (Replica replica : replicas) {
      Role role = replica.state().role();
      // A starting speaker may yet find that it has inherited a primary.
      boolean hasApplication = replica.service() == null ? role.mayWrite() : role != Role.STARTING;
      if (hasApplication && !replica.state().serves()) {
        next.addAll(replica.ips());
      }
    }
    if (!next.equals(blocked)) {
      blocked = next;
      deadlineNanos = Instants.earlier(deadlineNanos, nowNanos + PATIENCE_NANOS);
      out.frame(new Effect.ServePrimaries(new PrimaryRequest.Block(++version, next)));
    } else if (Instants.hasCome(deadlineNanos, nowNanos)) {
      confirmed(version);
    }
    Set<ServiceIp> before = unserved;
    Set<ServiceIp> either = new HashSet<>(blocked);
    either.addAll(applied);
    unserved = either.equals(before) ? before : either;
    return !either.equals(before);
  }

  /** Whether the kernel has yet to block an IP, so that a command for it must wait. */
  boolean isClosing(ServiceIp ip) {
    return blocked.contains(ip) && !applied.contains(ip);
  }

  boolean isWaiting() {
    return deadlineNanos != Instants.NEVER;
  }

  /** Returns the IPs that this host must not announce, even if it owns them. */
  Set<ServiceIp> unserved() {
    return unserved;
  }
}
