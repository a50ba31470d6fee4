package dev.starling.arpndp.link;

/** An open link, which cannot be reopened after it ends. Any thread may send and query. */
public interface Link extends AutoCloseable {
  /** The interface as it was when the link was opened. */
  LinkInfo info();

  /** Sends the first {@code length} bytes of {@code frame}. */
  SendResult send(byte[] frame, int length);

  /** Whether the capture is still running. */
  boolean isAlive();

  /**
   * The {@link System#nanoTime} at which the capture thread began handling its current frame, or 0
   * while it is idle. Used to detect a stuck thread.
   */
  long busySinceNanos();

  /** How long ago the kernel received the frame that the calling {@link FrameHandler} handles. */
  default long frameAgeNanos() {
    return 0;
  }

  LinkStats stats();

  /** Closes the link, which may block for about two seconds. Idempotent. */
  @Override
  void close();
}
