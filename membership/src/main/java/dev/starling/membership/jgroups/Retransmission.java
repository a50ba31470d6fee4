package dev.starling.membership.jgroups;

import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.UnicastHeader3;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.NakAckHeader2;
import org.jgroups.stack.Protocol;
import org.jgroups.util.SeqnoList;

/**
 * JGroups' reliable multicasts and unicasts, on one timer that follows the round-trip time. Their
 * own timers are fixed: what only waits in a queue for a second would be sent twenty times more,
 * into the same queue (decision 28).
 */
final class Retransmission {
  private static final long TICK_MILLIS = Pace.USUAL.retransmitMillis();
  private static final short MULTICASTS = ClassConfigurator.getProtocolId(NAKACK2.class);
  private static final short UNICASTS = ClassConfigurator.getProtocolId(UNICAST3.class);

  private final Supplier<Pace> pace;
  private final Predicate<Address> heard;
  private final NAKACK2 multicasts = new Multicasts();
  private final UNICAST3 unicasts = new Unicasts();
  private long waitedMillis;

  /** {@code heard} tells whether anything has lately come from where a speaker is. */
  Retransmission(Supplier<Pace> pace, Predicate<Address> heard) {
    this.pace = pace;
    this.heard = heard;
  }

  /** Whether {@code message} only tells how far its sender has come, and delivers nothing. */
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

  /* The pace is asked anew each time: a delay may end sooner than what it has put off. */
  private void tick() {
    waitedMillis += TICK_MILLIS;
    if (waitedMillis < pace.get().retransmitMillis()) {
      unicasts.sendPendingAcks();
      return;
    }
    waitedMillis = 0;
    unicasts.triggerXmit();
    multicasts.triggerXmit();
  }

  /** Has no timer. */
  private static final class Multicasts extends NAKACK2 {
    Multicasts() {
      setId(MULTICASTS);
      useMcastXmit(false);
      logDiscardMessages(false);
      logNotFoundMessages(false);
    }

    @Override
    protected void startRetransmitTask() {}
  }

  /** Starts and stops the timer of both. */
  private final class Unicasts extends UNICAST3 {
    Unicasts() {
      setId(UNICASTS);
      logNotFoundMsgs(false);
    }

    @Override
    protected void retransmit(Message message) {
      if (mayBeThere(message.getDest())) {
        super.retransmit(message);
      }
    }

    @Override
    protected void retransmit(SeqnoList missing, Address sender, Address destination) {
      if (mayBeThere(sender)) {
        super.retransmit(missing, sender, destination);
      }
    }

    /*
     * JGroups would go on for four minutes. What is sent to a host without power waits in the
     * kernel, and that for ten of them blocks the socket (decision 8).
     */
    private boolean mayBeThere(Address other) {
      return members.contains(other) || heard.test(other);
    }

    @Override
    public void startRetransmitTask() {
      if (xmit_task == null || xmit_task.isDone()) {
        xmit_task =
            timer.scheduleWithFixedDelay(
                Retransmission.this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS, sends_can_block);
      }
    }
  }
}
