package dev.starling.membership.jgroups;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.UnicastHeader3;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.NakAckHeader2;
import org.jgroups.stack.Protocol;
import org.jgroups.util.MessageBatch;
import org.jgroups.util.SeqnoList;

/**
 * JGroups' reliable multicasts and unicasts, on one timer that follows the round-trip time. Their
 * own timers are fixed, so a message that waits in a queue for a second would be added to that
 * queue twenty more times. The timer stops while nothing is in flight.
 */
final class Retransmission {
  private static final long TICK_MILLIS = ProtocolTimers.USUAL.retransmitMillis();

  /**
   * How many ticks the timer runs after a message: enough to acknowledge it, and to repeat the last
   * sequence number, by which a receiver detects a lost last message.
   */
  private static final int TICKS_AFTER_MESSAGE = 6;

  /** The interval of single ticks while the timer is stopped. They close idle connections. */
  private static final long IDLE_MILLIS = 5_000;

  private static final short MULTICASTS = ClassConfigurator.getProtocolId(NAKACK2.class);
  private static final short UNICASTS = ClassConfigurator.getProtocolId(UNICAST3.class);

  private final LongSupplier intervalMillis;
  private final Predicate<Address> heard;
  private final NAKACK2 multicasts = new Multicasts();
  private final Unicasts unicasts = new Unicasts();

  /** Positive while a tick is scheduled or running. */
  private final AtomicInteger ticksLeft = new AtomicInteger();

  private long waitedMillis;

  /** {@code heard} returns whether a datagram has recently come from a speaker's address. */
  Retransmission(LongSupplier intervalMillis, Predicate<Address> heard) {
    this.intervalMillis = intervalMillis;
    this.heard = heard;
  }

  /** Whether {@code message} carries only a sequence number, and so delivers nothing. */
  static boolean isControl(Message message) {
    UnicastHeader3 unicast = message.getHeader(UNICASTS);
    NakAckHeader2 multicast = message.getHeader(MULTICASTS);
    return unicast != null
        ? unicast.type() == UnicastHeader3.ACK
        : multicast != null && multicast.getType() == NakAckHeader2.HIGHEST_SEQNO;
  }

  Protocol multicasts() {
    return multicasts;
  }

  Protocol unicasts() {
    return unicasts;
  }

  /** Starts the timer, or keeps it going. */
  private void wake() {
    if (ticksLeft.getAndSet(TICKS_AFTER_MESSAGE) == 0) {
      // The ticks keep a fixed phase, so that stopping the timer delays no retransmission.
      long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
      unicasts.scheduleTick(TICK_MILLIS - Math.floorMod(nowMillis, TICK_MILLIS));
    }
  }

  private void tick() {
    try {
      sendWhatIsDue();
    } finally {
      if (ticksLeft.decrementAndGet() > 0) {
        unicasts.scheduleTick(TICK_MILLIS);
      }
    }
  }

  /*
   * Retransmits if the interval has passed, and else only acknowledges. Each tick reads the
   * interval again, because congestion may end during a long one.
   */
  private void sendWhatIsDue() {
    waitedMillis += TICK_MILLIS;
    if (waitedMillis < intervalMillis.getAsLong()) {
      unicasts.sendPendingAcks();
      // Gives this tick back: only ticks that retransmit bring the timer closer to stopping.
      ticksLeft.incrementAndGet();
      return;
    }
    waitedMillis = 0;
    unicasts.triggerXmit();
    multicasts.triggerXmit();
    if (unicasts.isInFlight() || multicasts.getXmitTableMissingMessages() > 0) {
      wake();
    }
  }

  /** JGroups' reliable multicast, without its timer. {@link Unicasts} schedules the ticks. */
  private final class Multicasts extends NAKACK2 {
    Multicasts() {
      setId(MULTICASTS);
      useMcastXmit(false);
      logDiscardMessages(false);
      logNotFoundMessages(false);
    }

    @Override
    protected void startRetransmitTask() {}

    @Override
    public Object down(Message message) {
      if (message.getDest() == null && !message.isFlagSet(Message.Flag.NO_RELIABILITY)) {
        wake();
      }
      return super.down(message);
    }

    /** Starts the timer at a new view or new sequence numbers, which may reveal a lost message. */
    @Override
    public Object down(Event event) {
      switch (event.getType()) {
        case Event.VIEW_CHANGE, Event.SET_DIGEST, Event.MERGE_DIGEST, Event.OVERWRITE_DIGEST ->
            wake();
        default -> {}
      }
      return super.down(event);
    }

    /** Starts the timer for each reliable message that arrives, be it a multicast or a unicast. */
    @Override
    public Object up(Message message) {
      if (message.getHeader(MULTICASTS) != null || message.getHeader(UNICASTS) != null) {
        wake();
      }
      return super.up(message);
    }

    @Override
    public void up(MessageBatch batch) {
      wake();
      super.up(batch);
    }
  }

  /** JGroups' reliable unicast. It runs the timer that it shares with {@link Multicasts}. */
  private final class Unicasts extends UNICAST3 {
    Unicasts() {
      setId(UNICASTS);
      logNotFoundMsgs(false);
    }

    @Override
    public Object down(Message message) {
      if (message.getDest() != null && !message.isFlagSet(Message.Flag.NO_RELIABILITY)) {
        wake();
      }
      return super.down(message);
    }

    /**
     * Whether a unicast is unacknowledged or missing. Those of silent speakers count too, because
     * nothing else would restart the timer when such a speaker returns.
     */
    boolean isInFlight() {
      return getNumUnackedMessages() > 0 || getXmitTableMissingMessages() > 0;
    }

    void scheduleTick(long delayMillis) {
      if (xmit_task == null) {
        ticksLeft.set(0);
        return;
      }
      var _ =
          timer.schedule(
              Retransmission.this::tick, delayMillis, TimeUnit.MILLISECONDS, sends_can_block);
    }

    @Override
    protected void retransmit(Message message) {
      if (isMemberOrHeard(message.getDest())) {
        super.retransmit(message);
      }
    }

    @Override
    protected void retransmit(SeqnoList missing, Address sender, Address destination) {
      if (isMemberOrHeard(sender)) {
        super.retransmit(missing, sender, destination);
      }
    }

    /**
     * Whether to retransmit to {@code other}: only to a member or a speaker that was heard lately.
     * JGroups would retransmit to a former member for four minutes. The kernel queues datagrams to
     * a host without power, and those for ten such hosts block the socket.
     */
    private boolean isMemberOrHeard(Address other) {
      return members.contains(other) || heard.test(other);
    }

    @Override
    public void startRetransmitTask() {
      if (xmit_task == null || xmit_task.isDone()) {
        xmit_task =
            timer.scheduleWithFixedDelay(
                this::tickOnce, 0, IDLE_MILLIS, TimeUnit.MILLISECONDS, false);
      }
    }

    private void tickOnce() {
      if (ticksLeft.compareAndSet(0, 1)) {
        scheduleTick(0);
      }
    }
  }
}
