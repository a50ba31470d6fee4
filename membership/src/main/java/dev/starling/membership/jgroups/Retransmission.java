package dev.starling.membership.jgroups;

import java.util.function.Supplier;
import org.jgroups.Message;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.UnicastHeader3;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.NakAckHeader2;
import org.jgroups.stack.Protocol;
import org.jgroups.util.TimeScheduler;

/**
 * JGroups' reliable multicasts and unicasts, on one timer that follows the round-trip time. Their
 * own timers are fixed: what only waits in a queue for a second would be sent twenty times more,
 * into the same queue (decision 28).
 */
final class Retransmission implements TimeScheduler.Task {
  private static final short MULTICASTS = ClassConfigurator.getProtocolId(NAKACK2.class);
  private static final short UNICASTS = ClassConfigurator.getProtocolId(UNICAST3.class);

  private final Supplier<Pace> pace;
  private final NAKACK2 multicasts = new Multicasts();
  private final UNICAST3 unicasts = new Unicasts();

  Retransmission(Supplier<Pace> pace) {
    this.pace = pace;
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

  @Override
  public long nextInterval() {
    return pace.get().retransmitMillis();
  }

  @Override
  public void run() {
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
    public void startRetransmitTask() {
      if (xmit_task == null || xmit_task.isDone()) {
        xmit_task = timer.scheduleWithDynamicInterval(Retransmission.this, sends_can_block);
      }
    }
  }
}
