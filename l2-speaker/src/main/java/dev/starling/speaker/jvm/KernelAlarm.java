package dev.starling.speaker.jvm;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import dev.starling.membership.Alarm;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An alarm on a {@code timerfd} of Linux. Unlike a timed wait of Java, it can be moved to a later
 * time without waking its thread, and every heartbeat moves the detector's deadline.
 */
public final class KernelAlarm implements Alarm {
  private static final Logger LOG = LoggerFactory.getLogger(KernelAlarm.class);
  private static final int CLOCK_MONOTONIC = 1;
  private static final int TFD_CLOEXEC = 0x80000;
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long RETRY_NANOS = 1_000_000L;

  /** The buffer holds a one-shot {@code struct itimerspec}, followed by the expiry count. */
  private static final int SECONDS_AT = 16;

  private static final int NANOS_AT = 24;
  private static final int EXPIRIES_AT = 32;

  /** Pointers are passed as numbers, because JNA copies an array for each call. */
  private static final class Libc {
    static {
      Native.register(Libc.class, Platform.C_LIBRARY_NAME);
    }

    static native int timerfd_create(int clock, int flags);

    static native int timerfd_settime(int timer, int flags, long next, long previous);

    static native long read(int timer, long buffer, long length);

    static native int close(int timer);
  }

  private final int timer;
  private final ByteBuffer buffer =
      ByteBuffer.allocateDirect(EXPIRIES_AT + Long.BYTES).order(ByteOrder.nativeOrder());
  private final long address = Pointer.nativeValue(Native.getDirectBufferPointer(buffer));

  private KernelAlarm(int timer) {
    this.timer = timer;
  }

  /** Returns an alarm without a deadline, or none if this host does not provide one. */
  public static Optional<Alarm> open() {
    try {
      if (Platform.isLinux() && Native.LONG_SIZE == Long.BYTES) {
        int timer = Libc.timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
        if (timer >= 0) {
          return Optional.of(new KernelAlarm(timer));
        }
        LOG.debug("no timerfd: error {}", Native.getLastError());
      }
    } catch (LinkageError e) {
      LOG.debug("no timerfd", e);
    }
    return Optional.empty();
  }

  @Override
  public void set(long deadlineNanos) {
    // Zero disarms the timer. A relative time assumes nothing about the origin of Java's clock.
    long nanos =
        deadlineNanos == Long.MAX_VALUE ? 0 : Math.max(1, deadlineNanos - System.nanoTime());
    buffer.putLong(SECONDS_AT, nanos / SECOND_NANOS).putLong(NANOS_AT, nanos % SECOND_NANOS);
    if (Libc.timerfd_settime(timer, 0, address, 0) != 0) {
      throw new IllegalStateException("timerfd_settime: error " + Native.getLastError());
    }
  }

  @Override
  public void await() {
    if (Libc.read(timer, address + EXPIRIES_AT, Long.BYTES) < 0) {
      // A signal ends the call. Any lasting error must not make the caller spin.
      LockSupport.parkNanos(RETRY_NANOS);
    }
  }

  @Override
  public void close() {
    Libc.close(timer);
  }
}
