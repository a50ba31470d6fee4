package dev.starling.core.connections.reset;

import dev.starling.core.connections.requests.Hop;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * This node's connections, and for each one the replicas that have not been told its state. A
 * <i>replica</i> is a peer that keeps a copy of the list, to wake the clients if this node dies.
 *
 * <p>The kernel's list is read every 3 s. Suppose that n1 has 100,000 connections, of which ten
 * have changed. This class compares the new list with the last, so that n1 sends ten entries and
 * not all ({@code ReplicationSimTest.onlyDifferencesAreSent}). Each connection has one bit for each
 * replica in place of a queue, so a slow replica needs no more memory than a prompt one.
 *
 * <p>A listing that fails midway closes nothing. Otherwise the replica would forget live
 * connections, whose clients would hang after a death ({@code
 * ReplicationSimTest.aFailedListingClosesNothing}).
 */
final class OwnFlows {
  /** A mark's low bits stand for the IP's replicas; a set bit is a change to send. */
  private static final int UNSENT = (1 << Hop.SIZE_MAX) - 1;

  private static final int OPEN = 1 << Hop.SIZE_MAX;
  private static final int SEEN = OPEN << 1;

  /** A closed flow keeps its entry until every replica has been told. */
  private static final int ENTRIES_MAX = 2 * Replication.LISTED_MAX;

  private record OfIp(FlowTable table, List<MemberId> replicas) {
    int everyReplica() {
      return (1 << replicas.size()) - 1;
    }
  }

  /** How far one replica has been sent the changes of one IP. A listing invalidates it. */
  static final class Cursor {
    final ServiceIp ip;
    private final FlowTable table;
    private final int bit;
    private int index;

    private Cursor(ServiceIp ip, FlowTable table, int bit) {
      this.ip = ip;
      this.table = table;
      this.bit = bit;
    }

    /** Returns at most {@code max} changes, and counts them as sent. */
    ListMessage.Section take(int max) {
      var section = new ListMessage.Section(ip, new ArrayList<>(), new ArrayList<>());
      for (int taken = 0; taken < max && !isAtEnd(); index++) {
        int mark = table.mark(index);
        if ((mark & bit) != 0) {
          table.setMark(index, mark & ~bit);
          ((mark & OPEN) != 0 ? section.opened() : section.closed()).add(table.flow(index));
          taken++;
        }
      }
      return section;
    }

    boolean isAtEnd() {
      return index == table.size();
    }
  }

  private final Map<ServiceIp, OfIp> ips = new LinkedHashMap<>();
  private final long salt;
  private int entries;
  private int listed;
  private int overflow;

  OwnFlows(long salt) {
    this.salt = salt;
  }

  /** Sets the replicas, none of which has been told anything. */
  void restart(Map<MemberId, Set<ServiceIp>> replicas) {
    ips.values().forEach(each -> each.replicas.clear());
    replicas.forEach(
        (member, wanted) -> {
          for (ServiceIp ip : wanted) {
            ips.computeIfAbsent(ip, _ -> new OfIp(new FlowTable(ip, salt), new ArrayList<>()))
                .replicas
                .add(member);
          }
        });
    ips.values().removeIf(each -> each.replicas.isEmpty());
    for (OfIp each : ips.values()) {
      each.table.removeMarked(mark -> (mark & OPEN) == 0);
      for (int i = 0; i < each.table.size(); i++) {
        each.table.setMark(i, OPEN | each.everyReplica());
      }
    }
  }

  /** Compares the tables with the kernel's list. An incomplete list closes no flow. */
  void refresh(OpenFlows kernel) {
    entries = 0;
    listed = 0;
    overflow = 0;
    for (OfIp each : ips.values()) {
      each.table.removeMarked(mark -> (mark & (OPEN | UNSENT)) == 0);
      entries += each.table.size();
    }
    boolean complete =
        ips.isEmpty() || kernel.list(ips.keySet(), /* handshakes= */ false, this::see);
    for (OfIp each : ips.values()) {
      for (int i = 0; i < each.table.size(); i++) {
        int mark = each.table.mark(i);
        boolean closed = complete && (mark & (OPEN | SEEN)) == OPEN;
        each.table.setMark(i, closed ? each.everyReplica() : mark & ~SEEN);
      }
    }
  }

  private void see(ServiceIp ip, byte[] flow) {
    OfIp of = Objects.requireNonNull(ips.get(ip));
    int index = of.table.find(flow);
    int mark = index < 0 ? 0 : of.table.mark(index);
    if ((mark & SEEN) != 0) {
      return;
    }
    if (listed == Replication.LISTED_MAX || (index < 0 && entries == ENTRIES_MAX)) {
      overflow++;
      return;
    }
    listed++;
    mark = SEEN | ((mark & OPEN) != 0 ? mark : OPEN | of.everyReplica());
    if (index < 0) {
      of.table.add(flow, mark);
      entries++;
    } else {
      of.table.setMark(index, mark);
    }
  }

  Deque<Cursor> cursors(MemberId replica) {
    Deque<Cursor> cursors = new ArrayDeque<>();
    ips.forEach(
        (ip, of) -> {
          if (of.replicas.contains(replica)) {
            cursors.add(new Cursor(ip, of.table, 1 << of.replicas.indexOf(replica)));
          }
        });
    return cursors;
  }

  int listed() {
    return listed;
  }

  int overflow() {
    return overflow;
  }
}
