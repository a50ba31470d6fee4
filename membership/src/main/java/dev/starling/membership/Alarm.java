package dev.starling.membership;

/**
 * Wakes one thread at a deadline that other threads move. The caller serializes {@link #set} and
 * {@link #close}, and calls nothing after {@link #close}.
 */
public interface Alarm extends AutoCloseable {
  /**
   * Replaces the deadline, also during an {@link #await}.
   *
   * @param deadlineNanos by {@link System#nanoTime}; {@link Long#MAX_VALUE} for none
   */
  void set(long deadlineNanos);

  /**
   * Blocks until the deadline has passed. It may return early. The thread must {@link #set} a
   * deadline before it waits again.
   */
  void await();

  @Override
  void close();
}
