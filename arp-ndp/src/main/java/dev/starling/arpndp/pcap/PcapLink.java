package dev.starling.arpndp.pcap;

import dev.starling.arpndp.link.FrameHandler;
import dev.starling.arpndp.link.Link;
import dev.starling.arpndp.link.LinkEnd;
import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.link.LinkListener;
import dev.starling.arpndp.link.LinkStats;
import dev.starling.arpndp.link.SendResult;
import dev.starling.arpndp.wire.Ethernet;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.pcap4j.core.NotOpenException;
import org.pcap4j.core.PcapHandle;
import org.pcap4j.core.PcapHandle.PcapDirection;
import org.pcap4j.core.PcapNativeException;
import org.pcap4j.core.PcapNetworkInterface.PromiscuousMode;
import org.pcap4j.core.Pcaps;
import org.pcap4j.core.RawPacketListener;
import org.pcap4j.packet.namednumber.DataLinkType;

/**
 * A libpcap capture on a real interface. Needs CAP_NET_RAW. Opening and closing block for tens of
 * milliseconds. The link ends for good when it is closed, the interface vanishes or the capture
 * fails. Retry a failed open only after a delay: each leaks 1 KB of native memory in pcap4j 1.8.2.
 *
 * <p>The link survives a lost carrier and an interface that is down. In the latter case libpcap
 * polls every millisecond, so the owner should close the link until the interface is up.
 *
 * <p>One platform thread captures and answers. Only that thread replaces the filter and closes the
 * native handle, because pcap4j's close blocks for as long as the capture loop runs.
 */
public final class PcapLink implements Link {
  /** Answers need 86 bytes; solicitations may carry a nonce (RFC 7527) or signatures. */
  private static final int SNAPSHOT_BYTES = 256;

  /** The kernel buffers about 3,000 frames while the capture thread is not scheduled. */
  private static final int RING_BYTES = 1 << 20;

  /**
   * The read timeout. libpcap before 1.10 notices a break of its loop only when this expires. The
   * timeout delays no frame, because the capture uses immediate mode.
   */
  private static final int SLEEP_MILLIS = 100;

  /** The read timeout from libpcap 1.10 on, where a break wakes the loop. */
  private static final int LONG_SLEEP_MILLIS = 5_000;

  /** An EtherType that hosts ignore (IEEE 802, local experimental 1). */
  private static final int LOCAL_EXPERIMENT = 0x88b5;

  private static final int CLOSE_ATTEMPTS = 20;
  private static final long CLOSE_ATTEMPT_MILLIS = 100;

  private final LinkInfo info;
  private final PcapHandle handle;
  private final FrameHandler handler;
  private final LinkListener listener;
  private final Thread thread;
  private final byte[] answer = new byte[FrameHandler.ANSWER_BUFFER];
  private final AtomicReference<CaptureFilter> lastFilter;
  private final AtomicReference<@Nullable CaptureFilter> nextFilter = new AtomicReference<>();
  private final AtomicLong received = new AtomicLong();
  private final AtomicLong handlerFaults = new AtomicLong();
  private final LongAdder sent = new LongAdder();
  private final LongAdder sendFailures = new LongAdder();

  private volatile boolean closing;
  private volatile boolean ended;
  private volatile long busySinceNanos;
  private volatile long kernelDrops;

  private PcapLink(
      LinkInfo info,
      PcapHandle handle,
      CaptureFilter filter,
      FrameHandler handler,
      LinkListener listener) {
    this.info = info;
    this.handle = handle;
    this.lastFilter = new AtomicReference<>(filter);
    this.handler = handler;
    this.listener = listener;
    this.thread = Thread.ofPlatform().daemon().name("capture-" + info.name()).unstarted(this::run);
  }

  /**
   * Opens the interface and begins to capture.
   *
   * @param handler handles each frame and writes the answer, on the capture thread
   * @param listener is notified when the opened link ends
   */
  public static OpenResult open(
      LinkInfo info, CaptureFilter filter, FrameHandler handler, LinkListener listener) {
    if (!info.canBeOpened()) {
      return new OpenResult.Refused(OpenResult.Reason.NOT_USABLE, info.toString());
    }
    PcapHandle handle;
    try {
      handle = build(info.name());
    } catch (PcapNativeException e) {
      return new OpenResult.Refused(reasonOf(e), String.valueOf(e.getMessage()));
    } catch (LinkageError e) {
      return new OpenResult.Refused(OpenResult.Reason.NO_LIBRARY, firstCause(e));
    }
    try {
      if (!DataLinkType.EN10MB.equals(handle.getDlt())) {
        handle.close();
        return new OpenResult.Refused(
            OpenResult.Reason.NOT_ETHERNET, String.valueOf(handle.getDlt()));
      }
      KernelFilter.install(handle, filter);
    } catch (PcapNativeException | NotOpenException e) {
      handle.close();
      return new OpenResult.Refused(OpenResult.Reason.FAILED, e.toString());
    }
    PcapLink link = new PcapLink(info, handle, filter, handler, listener);
    link.thread.start();
    link.sendHarmlessFrame();
    return new OpenResult.Opened(link);
  }

  /** Loads libpcap, if present, and warms up the reply path. Blocks for about 300 ms. */
  public static void warmUp() {
    PcapWarmUp.run();
  }

  private static PcapHandle build(String name) throws PcapNativeException {
    return new PcapHandle.Builder(name)
        .snaplen(SNAPSHOT_BYTES)
        .promiscuousMode(PromiscuousMode.NONPROMISCUOUS)
        .immediateMode(true)
        .timeoutMillis(sleepMillis(Pcaps.libVersion()))
        .bufferSize(RING_BYTES)
        // Avoid "inbound" in the filter: at first libpcap briefly filters in user
        // space, where the direction of a frame is unknown.
        .direction(PcapDirection.IN)
        .build();
  }

  static int sleepMillis(String libraryVersion) {
    return libraryVersion.matches("libpcap version (1\\.[1-9][0-9]|[2-9]).*")
        ? LONG_SLEEP_MILLIS
        : SLEEP_MILLIS;
  }

  /** Returns the root cause, because the JVM wraps the error of an earlier failed class load. */
  private static String firstCause(Throwable fault) {
    Throwable first = fault;
    while (first.getCause() != null) {
      first = first.getCause();
    }
    return first.toString();
  }

  private static OpenResult.Reason reasonOf(PcapNativeException e) {
    Integer code = e.getReturnCode();
    return switch (code == null ? 0 : code) {
      // libpcap's PCAP_ERROR_NO_SUCH_DEVICE and PCAP_ERROR_IFACE_NOT_UP.
      case -5, -9 -> OpenResult.Reason.NOT_USABLE;
      // libpcap's PCAP_ERROR_PERM_DENIED.
      case -8 -> OpenResult.Reason.NOT_PERMITTED;
      default -> OpenResult.Reason.FAILED;
    };
  }

  @Override
  public LinkInfo info() {
    return info;
  }

  /** Installs a changed filter asynchronously. No frame is lost that both filters pass. */
  public void replaceFilter(CaptureFilter filter) {
    if (!filter.equals(lastFilter.getAndSet(filter))) {
      nextFilter.set(filter);
      breakLoop();
    }
  }

  @Override
  public SendResult send(byte[] frame, int length) {
    SendResult result = trySend(frame, length);
    (result == SendResult.SENT ? sent : sendFailures).increment();
    return result;
  }

  /**
   * Sends a frame to the link's own MAC address, which a switch drops. The JVM's first send takes
   * some milliseconds longer, and must not delay a failover.
   */
  private void sendHarmlessFrame() {
    byte[] frame = new byte[Ethernet.SHORTEST];
    if (info.mac() != null) {
      Ethernet.write(frame, info.mac().value(), info.mac().value(), LOCAL_EXPERIMENT);
    }
    trySend(frame, frame.length);
  }

  private SendResult trySend(byte[] frame, int length) {
    if (length < Ethernet.HEADER
        || length > info.mtu() + Ethernet.HEADER
        || length > frame.length) {
      return SendResult.BAD_LENGTH;
    }
    try {
      handle.sendPacket(frame, length);
      return SendResult.SENT;
    } catch (NotOpenException e) {
      return SendResult.GONE;
    } catch (PcapNativeException e) {
      String text = String.valueOf(e.getMessage());
      if (text.contains("Network is down")) {
        return SendResult.DOWN;
      }
      return text.contains("No such device") ? SendResult.GONE : SendResult.FAILED;
    }
  }

  @Override
  public boolean isAlive() {
    return !ended && thread.isAlive();
  }

  @Override
  public long busySinceNanos() {
    return busySinceNanos;
  }

  /* The kernel uses the wall clock, so a step of it misdates the frames that are waiting. */
  @Override
  public long frameAgeNanos() {
    Timestamp stamp = handle.getTimestamp();
    return stamp == null
        ? 0
        : Math.max(0, Duration.between(stamp.toInstant(), Instant.now()).toNanos());
  }

  @Override
  public LinkStats stats() {
    try {
      kernelDrops = handle.getStats().getNumPacketsDropped();
    } catch (PcapNativeException | NotOpenException e) {
      // The link has ended; keep the last count.
    }
    return new LinkStats(
        received.get(), sent.sum(), sendFailures.sum(), handlerFaults.get(), kernelDrops);
  }

  @Override
  public void close() {
    closing = true;
    // Retry, because libpcap before 1.10 may miss a break while it waits.
    for (int i = 0; i < CLOSE_ATTEMPTS && thread.isAlive(); i++) {
      breakLoop();
      if (Thread.currentThread() == thread) {
        return;
      }
      try {
        thread.join(CLOSE_ATTEMPT_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private void breakLoop() {
    try {
      handle.breakLoop();
    } catch (NotOpenException e) {
      // The loop has ended already.
    }
  }

  private void run() {
    LinkEnd end = LinkEnd.CLOSED;
    String detail = "";
    try {
      capture();
    } catch (PcapNativeException e) {
      detail = String.valueOf(e.getMessage());
      end = detail.contains("disappeared") ? LinkEnd.GONE : LinkEnd.FAILED;
    } catch (NotOpenException | RuntimeException | Error e) {
      detail = e.toString();
      end = LinkEnd.FAILED;
    }
    ended = true;
    try {
      handle.close();
    } finally {
      listener.linkEnded(this, closing ? LinkEnd.CLOSED : end, detail);
    }
  }

  private void capture() throws PcapNativeException, NotOpenException {
    RawPacketListener receive = this::receive;
    while (!closing) {
      CaptureFilter filter = nextFilter.getAndSet(null);
      if (filter != null) {
        KernelFilter.replace(handle, filter);
      }
      try {
        handle.loop(-1, receive);
        throw new IllegalStateException("the capture ended unexpectedly");
      } catch (InterruptedException e) {
        // pcap4j signals breakLoop this way; the thread was not interrupted.
      }
    }
  }

  /** Counts exceptions instead of throwing, because pcap4j would log one for each frame. */
  private void receive(byte[] frame) {
    busySinceNanos = System.nanoTime() | 1;
    try {
      received.incrementAndGet();
      int length = handler.respond(frame, frame.length, answer);
      if (length > 0) {
        send(answer, length);
      }
    } catch (RuntimeException | Error e) {
      handlerFaults.incrementAndGet();
    } finally {
      busySinceNanos = 0;
    }
  }
}
