package dev.starling.core.step.time;

/**
 * A wait for peers whose lateness must decide nothing. It ends when each has replied or has left
 * the view, and otherwise only at one long limit.
 */
public final class PeerWait {
  /** A starved speaker may handle a view or a message seconds after its arrival. */
  public static final long LIMIT_NANOS = 8_000_000_000L;

  private final long lingerNanos;
  private long limitNanos = Instants.NEVER;
  private long repliedNanos = Instants.NEVER;

  /**
   * The wait goes on for {@code lingerNanos} after the last reply, which a correction may follow.
   */
  public PeerWait(long lingerNanos) {
    this.lingerNanos = lingerNanos;
  }

  /** Starts the wait, or starts it again. */
  public void start(long nowNanos) {
    limitNanos = nowNanos + LIMIT_NANOS;
    repliedNanos = Instants.NEVER;
  }

  /**
   * Ends the wait if its time has come, and returns whether this call ended it.
   *
   * @param owed whether a member has yet to reply
   */
  public boolean endIfDue(boolean owed, long nowNanos) {
    repliedNanos = owed ? Instants.NEVER : Instants.earlier(repliedNanos, nowNanos);
    boolean ends = Instants.hasCome(deadlineNanos(), nowNanos);
    limitNanos = ends ? Instants.NEVER : limitNanos;
    return ends;
  }

  public boolean isRunning() {
    return limitNanos != Instants.NEVER;
  }

  public long deadlineNanos() {
    return isRunning() && repliedNanos != Instants.NEVER
        ? Instants.earlier(limitNanos, repliedNanos + lingerNanos)
        : limitNanos;
  }
}
