package dev.starling.speaker.connections.reset;

import dev.starling.election.ServiceIp;
import dev.starling.netfilter.wake.ReplyCapture;
import dev.starling.netfilter.wake.SegmentSender;
import dev.starling.netfilter.wake.Segments;
import dev.starling.speaker.core.reset.Waking;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** One {@link Waking} with its sockets, which exist only while it lasts. */
final class WakeJob implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WakeJob.class);

  final Waking waking;

  /** Null at the end of this node's own drain. */
  final @Nullable String deadNode;

  private final SegmentSender sender = new SegmentSender();
  private @Nullable ReplyCapture capture;
  private int failures;
  private String failure = "";

  WakeJob(Waking waking, @Nullable String deadNode) {
    this.waking = waking;
    this.deadNode = deadNode;
    try {
      if (!waking.captured().isEmpty()) {
        capture = new ReplyCapture(waking.captured(), waking.flows());
      }
    } catch (IOException e) {
      failed("cannot capture the replies", e);
    }
  }

  /** Returns false once the job is over. */
  boolean tick(int ticklesMax, long nowNanos) {
    boolean active = waking.tick(ticklesMax, this::tickle, nowNanos);
    if (capture != null) {
      answer(capture);
    }
    return active;
  }

  private void tickle(ServiceIp ip, byte[] flow) {
    try {
      sender.tickle(ip, flow);
    } catch (IOException e) {
      failed("cannot send from " + ip, e);
    }
  }

  private void answer(ReplyCapture replies) {
    List<Segments.Received> segments = replies.read();
    if (replies.hasOverflowed()) {
      waking.captureOverflowed();
    }
    for (Segments.Received segment : segments) {
      try {
        if (segment.syn()) {
          waking.spare(segment.ip(), segment.flow());
        } else if (waking.acknowledged(segment.ip(), segment.flow())) {
          sender.reset(segment);
        }
      } catch (IOException e) {
        failed("cannot send from " + segment.ip(), e);
      }
    }
  }

  private void failed(String what, IOException cause) {
    failures++;
    failure = what + ": " + cause.getMessage();
  }

  @Override
  public void close() {
    sender.close();
    if (capture != null) {
      capture.close();
    }
    LOG.atLevel(failures == 0 ? Level.INFO : Level.WARN)
        .addKeyValue("event", "clients-woken")
        .addKeyValue("connections", waking.tickled())
        .addKeyValue("reset", waking.reset())
        .log(
            "prompted the clients of {} connections {}{}",
            waking.tickled(),
            deadNode == null
                ? "at the end of a drain"
                : "to the dead node " + deadNode + ", and reset " + waking.reset(),
            failures == 0 ? "" : "; " + failures + " errors, the last: " + failure);
  }
}
