package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.ArpPacket;
import dev.starling.arpndp.wire.Ethernet;
import dev.starling.arpndp.wire.Octets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The latest valid requests for service IPs that a link has left unanswered. The capture thread
 * adds them without a lock or an allocation, and overwrites the oldest. Any thread may answer one.
 */
final class UnansweredRequests {
  static final int CAPACITY = 512;

  /** A client repeats its request after this time. */
  static final long AGE_MAX_NANOS = 1_000_000_000L;

  /** After a pause, the permit returns within this time. */
  static final long LAPSE_MAX_NANOS = 100_000_000L;

  /** Covers a request through its target address, even with a VLAN tag; a reply needs no more. */
  static final int KEPT_BYTES = 96;

  private static final long EMPTY = 0;

  private static final class Slot {
    /** A seqlock: a reader's copy is consistent if the stamp is the same before and after. */
    final AtomicLong stamp = new AtomicLong(EMPTY);

    final byte[] frame = new byte[KEPT_BYTES];
    long nanos;
    boolean unleased;
  }

  private final Slot[] slots = new Slot[CAPACITY];
  private long added;

  UnansweredRequests() {
    Arrays.setAll(slots, _ -> new Slot());
  }

  /** Remembers a request, and returns its position. */
  int add(byte[] frame, boolean unleased, long nowNanos) {
    int position = (int) (added++ % CAPACITY);
    Slot slot = slots[position];
    // Unlike set, this keeps the writes below from becoming visible first.
    slot.stamp.getAndSet(EMPTY);
    System.arraycopy(frame, 0, slot.frame, 0, Math.min(frame.length, KEPT_BYTES));
    slot.nanos = nowNanos;
    slot.unleased = unleased;
    slot.stamp.set(added);
    return position;
  }

  /**
   * Forgets the request at {@code position} and writes its reply, if the request is recent and
   * {@code table} holds its IP for another host, or the request has lacked only the permit.
   *
   * @param frame the calling thread's buffer of {@link #KEPT_BYTES} bytes
   * @return the length of the reply, or 0
   */
  int answer(int position, AnswerTable table, long nowNanos, byte[] frame, byte[] out) {
    Slot slot = slots[position];
    long stamp = slot.stamp.get();
    boolean unleased = slot.unleased;
    if (stamp == EMPTY || nowNanos - slot.nanos >= (unleased ? LAPSE_MAX_NANOS : AGE_MAX_NANOS)) {
      return 0;
    }
    System.arraycopy(slot.frame, 0, frame, 0, KEPT_BYTES);
    // Unlike get, this keeps the reads above from happening later.
    if (!slot.stamp.compareAndSet(stamp, stamp)) {
      return 0;
    }
    int at = Ethernet.payloadOffset(frame);
    boolean arp = Ethernet.typeAt(frame, at) == Ethernet.ARP;
    int target =
        arp
            ? table.find(Octets.i32(frame, at + ArpPacket.TARGET_IP))
            : Solicited.target(table, frame, at);
    long asker = Octets.u48(frame, arp ? at + ArpPacket.SENDER_MAC : Ethernet.SOURCE);
    boolean due =
        unleased
            ? table.isService(target) && table.answers(target, asker)
            : table.holds(target, asker);
    if (!due || !slot.stamp.compareAndSet(stamp, EMPTY)) {
      return 0;
    }
    if (arp) {
      return ReplyFrames.arpReply(frame, at, table.macValue(), table.macOf(target), out);
    }
    return ReplyFrames.advertisement(frame, at, /* repeated= */ false, table, target, out);
  }
}
