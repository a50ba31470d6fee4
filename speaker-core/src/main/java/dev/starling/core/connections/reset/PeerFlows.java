package dev.starling.core.connections.reset;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of one peer's list of connections. If that peer dies, the copy is all that tells
 * whose clients to wake.
 *
 * <p>A failing node often does something else first. Suppose that n1 loses its link, releases its
 * IPs, tells n2 that it has nothing more to send, and dies. Had n2 dropped the copy, the clients
 * would hang. So an IP that n1 stops sending only grows <i>old</i>, and expires later ({@code
 * ReplicationSimTest.anOwnerThatReleasesItsIpsJustBeforeItDiesLeavesItsList}). Likewise, when n1
 * begins a new <i>stream</i> with its whole list, the earlier flows stay until that stream is
 * complete ({@code anOwnerThatDiesWhileItResendsLeavesItsList}).
 *
 * <p>An old copy may name connections that have since closed, and whose ports are in use again. Its
 * clients are only prompted, and get no RST from the list.
 */
final class PeerFlows {
  /** The core remembers a node that drains nothing for 70 s. */
  private static final long WITHDRAWN_NANOS = 120_000_000_000L;

  /** A host drains without its speaker, and may die at any time of that drain. */
  private static final long ABSENT_NANOS = 25 * 3_600_000_000_000L;

  /** The 5 s that a list may lag, and the time in which the core finds a host dead. */
  private static final long OLD_NANOS = 7_500_000_000L;

  /** The flows of one IP, each marked with the generation that last named it. */
  static final class Copy {
    final FlowTable table;
    private int generation;
    private long oldNanos = Instants.NEVER;
    private long expiryNanos = Instants.NEVER;

    private Copy(FlowTable table) {
      this.table = table;
    }

    boolean isOld(long nowNanos) {
      return Instants.hasCome(oldNanos, nowNanos);
    }

    private void end(long keptNanos, long nowNanos) {
      oldNanos = Instants.earlier(oldNanos, nowNanos + OLD_NANOS);
      expiryNanos = Instants.earlier(expiryNanos, nowNanos + keptNanos);
    }
  }

  final Map<ServiceIp, Copy> copies = new HashMap<>();
  private final long salt;
  private @Nullable MemberId member;
  private int stream;
  private int expected;

  /** Counts streams across the node's restarts. */
  private int generation;

  private boolean complete;
  private int refused;

  PeerFlows(long salt) {
    this.salt = salt;
  }

  /** Sets the node's speaker in the view, or null. */
  void follow(@Nullable MemberId current, long nowNanos) {
    if (!Objects.equals(member, current)) {
      member = current;
      stream = 0;
      expected = 0;
      refused = 0;
      long keptNanos = current == null ? ABSENT_NANOS : WITHDRAWN_NANOS;
      copies.values().forEach(copy -> copy.end(keptNanos, nowNanos));
    }
  }

  @Nullable MemberId member() {
    return member;
  }

  /** Applies changes, adding at most {@code room} flows, and returns the kind of the reply. */
  int receive(ListMessage message, int room, long nowNanos) {
    if (message.stream() > stream && message.number() == 0) {
      stream = message.stream();
      expected = 0;
      refused = 0;
      complete = false;
      generation++;
    }
    if (message.stream() != stream || message.number() > expected) {
      return ListMessage.UNKNOWN;
    }
    if (message.number() == expected) {
      expected++;
      int left = room;
      for (ListMessage.Section section : message.sections()) {
        left = apply(section, left);
      }
      if (message.kind() == ListMessage.LAST && !complete) {
        complete = true;
        sweep(nowNanos);
      }
      copies.values().removeIf(copy -> copy.table.size() == 0);
    }
    return refused > 0 ? ListMessage.FULL : ListMessage.ACK;
  }

  private int apply(ListMessage.Section section, int room) {
    Copy copy = copies.computeIfAbsent(section.ip(), ip -> new Copy(new FlowTable(ip, salt)));
    FlowTable table = copy.table;
    int sizeMax = table.size() + room;
    copy.generation = generation;
    copy.expiryNanos = Instants.NEVER;
    for (byte[] flow : section.closed()) {
      int index = table.find(flow);
      if (index >= 0) {
        table.remove(index);
      }
    }
    for (byte[] flow : section.opened()) {
      int index = table.find(flow);
      if (index >= 0) {
        table.setMark(index, generation);
      } else if (table.size() < sizeMax) {
        table.add(flow, generation);
      } else {
        refused++;
      }
    }
    return sizeMax - table.size();
  }

  private void sweep(long nowNanos) {
    for (Copy copy : copies.values()) {
      if (copy.generation == generation) {
        copy.table.removeMarked(mark -> mark != generation);
        copy.oldNanos = Instants.NEVER;
      } else {
        copy.end(WITHDRAWN_NANOS, nowNanos);
      }
    }
  }

  /** Drops the expired copies, and returns when the next one expires. */
  long expire(long nowNanos) {
    copies.values().removeIf(copy -> Instants.hasCome(copy.expiryNanos, nowNanos));
    return copies.values().stream()
        .mapToLong(copy -> copy.expiryNanos)
        .reduce(Instants.NEVER, Instants::earlier);
  }

  /** Makes room: drops the old copies that no stream is renewing. */
  void dropOld(long nowNanos) {
    copies.values().removeIf(copy -> copy.isOld(nowNanos) && copy.expiryNanos != Instants.NEVER);
  }

  /** Takes out the IP's copy, unless the node still sends it. */
  @Nullable Copy removeEnded(ServiceIp ip) {
    Copy copy = copies.get(ip);
    return copy == null || copy.expiryNanos == Instants.NEVER ? null : copies.remove(ip);
  }

  boolean has(ServiceIp ip, byte[] flow) {
    Copy copy = copies.get(ip);
    return copy != null && copy.table.find(flow) >= 0;
  }

  int size() {
    return copies.values().stream().mapToInt(copy -> copy.table.size()).sum();
  }

  int refused() {
    return refused;
  }
}
