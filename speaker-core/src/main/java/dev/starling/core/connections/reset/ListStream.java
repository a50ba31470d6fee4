package dev.starling.core.connections.reset;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one replica is sent: this node's whole list of connections, then its changes. A
 * <i>replica</i> is a peer that keeps a copy, to wake the clients if this node dies.
 *
 * <p>Suppose that n1 has 100,000 connections, and n2 is slow. If n1 sent all at once, the messages
 * would fill the socket buffer that the heartbeats share, and a healthy node could be suspected. So
 * one message is in flight at a time, and is repeated until n2 acknowledges it. A slow replica or
 * link slows the sender, and no queue grows. See {@code
 * ReplicationSimTest.afterAnyFaultsEachReplicaHasExactlyTheListOfFiveSecondsAgo}.
 */
final class ListStream {
  /** The group retransmits by itself, except across a change of the view. */
  private static final long REPEAT_NANOS = 1_000_000_000L;

  final MemberId replica;
  private final int id;
  private final boolean empty;

  /** Each IP is named once even without flows, which empties the replica's earlier copy. */
  private final Set<ServiceIp> unnamed;

  private Deque<OwnFlows.Cursor> cursors = new ArrayDeque<>();
  private byte @Nullable [] inFlight;
  private long repeatNanos;
  private int number;
  private boolean complete;

  ListStream(MemberId replica, int id, Set<ServiceIp> ips) {
    this.replica = replica;
    this.id = id;
    empty = ips.isEmpty();
    unnamed = new HashSet<>(ips);
  }

  void follow(OwnFlows listing) {
    cursors = listing.cursors(replica);
  }

  /** Returns whether {@code reply} answers the message in flight. */
  boolean acknowledge(ListMessage reply) {
    if (inFlight == null || reply.stream() != id || reply.number() != number) {
      return false;
    }
    inFlight = null;
    number++;
    return true;
  }

  /** Whether the replica has acknowledged that it is sent no IP. */
  boolean hasWithdrawn() {
    return empty && number > 0;
  }

  long deadlineNanos(long nowNanos) {
    if (inFlight != null) {
      return repeatNanos;
    }
    return complete && cursors.isEmpty() ? Instants.NEVER : nowNanos;
  }

  /** Returns the message that is due, or null. */
  byte @Nullable [] poll(long nowNanos) {
    if (!Instants.hasCome(deadlineNanos(nowNanos), nowNanos)) {
      return null;
    }
    if (inFlight == null) {
      List<ListMessage.Section> sections = takeChanges();
      if (complete && sections.isEmpty()) {
        return null;
      }
      complete = cursors.isEmpty();
      inFlight =
          new ListMessage(complete ? ListMessage.LAST : ListMessage.PART, id, number, sections)
              .encode();
    }
    repeatNanos = nowNanos + REPEAT_NANOS;
    return inFlight;
  }

  private List<ListMessage.Section> takeChanges() {
    List<ListMessage.Section> sections = new ArrayList<>();
    int room = ListMessage.BYTES_MAX - ListMessage.HEADER_BYTES;
    while (!cursors.isEmpty()) {
      OwnFlows.Cursor cursor = cursors.getFirst();
      int width = FlowTable.width(cursor.ip);
      int max = (room - ListMessage.SECTION_HEADER_BYTES_MAX) / width;
      if (max <= 0) {
        break;
      }
      ListMessage.Section section = cursor.take(max);
      int count = section.opened().size() + section.closed().size();
      if (unnamed.remove(cursor.ip) || count > 0) {
        sections.add(section);
        room -= ListMessage.SECTION_HEADER_BYTES_MAX + count * width;
      }
      if (cursor.isAtEnd()) {
        cursors.removeFirst();
      }
    }
    return sections;
  }
}
