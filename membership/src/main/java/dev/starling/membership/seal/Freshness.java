package dev.starling.membership.seal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Proves by a challenge that the frames of a new session are no recording. It compares no clocks.
 * Thread-safe.
 *
 * <p>Suppose that n2 gets an authentic frame from a session of n1 that it has not met:
 *
 * <ol>
 *   <li>n2 holds the frame, and sends a challenge. That names n2's own random session, so no
 *       recorded response fits it. It also says for how long n2 has listened.
 *   <li>n1 responds with the counter that it had reached when that time began.
 *   <li>n2 accepts only higher counters from then on, also among the held frames. So a meeting
 *       costs a round trip, and what n1 sent to n2's earlier speaker is refused. So are the frames
 *       of n2's first moment, which lasts as long as the challenge took to reach n1.
 * </ol>
 *
 * <p>A session that has ended cannot respond, so its frames are never accepted. See {@code
 * FreshnessTest}.
 */
public final class Freshness {
  /** The oldest frames that a new session may bring, and the longest wait for a response. */
  private static final long AGE_MAX_NANOS = 10_000_000_000L;

  static final long HOLD_NANOS = 2_000_000_000L;
  static final int HELD_MAX = 512;
  private static final int HELD_BYTES_MAX = 1 << 20;

  private record Held(Opened.Frame frame, long sinceNanos) {}

  private final long session;
  private final Sealer sealer;
  private final Opener opener;
  private final long startNanos;
  private final Runnable refused;
  private final CounterHistory history = new CounterHistory();
  private final Deque<Held> held = new ArrayDeque<>();
  private int heldBytes;

  /** {@code refused} runs for each held frame that is given up. */
  public Freshness(long session, Sealer sealer, Opener opener, long nowNanos, Runnable refused) {
    this.session = session;
    this.sealer = sealer;
    this.opener = opener;
    this.refused = refused;
    startNanos = nowNanos;
  }

  /** Call it before sealing a frame. */
  public void beforeSealing(long nowNanos) {
    history.record(sealer.counter(), nowNanos);
  }

  /**
   * Takes an authentic frame, and returns the frames that may now be delivered, oldest first.
   *
   * @param reply gets a datagram to seal and send to the frame's source
   */
  public List<Opened.Frame> take(Opened.Frame frame, long nowNanos, Consumer<byte[]> reply) {
    FreshnessMessage handshake = FreshnessMessage.decode(frame.data()).orElse(null);
    if (handshake == null) {
      if (frame.proven()) {
        return List.of(frame);
      }
      hold(frame, nowNanos);
      long listenedNanos = Math.min(nowNanos - startNanos, AGE_MAX_NANOS);
      reply.accept(
          new FreshnessMessage(/* response= */ false, session, nowNanos, listenedNanos).encode());
    } else if (!handshake.response()) {
      long floor = history.at(nowNanos - handshake.value(), sealer.counter());
      reply.accept(
          new FreshnessMessage(
                  /* response= */ true, handshake.challenger(), handshake.askedNanos(), floor)
              .encode());
    } else if (handshake.challenger() == session
        && nowNanos - handshake.askedNanos() < AGE_MAX_NANOS) {
      return release(frame.header().session(), handshake.value());
    }
    return List.of();
  }

  private synchronized void hold(Opened.Frame frame, long nowNanos) {
    held.addLast(new Held(frame, nowNanos));
    heldBytes += frame.data().length;
    expire(nowNanos);
  }

  /** Gives up the frames that have waited too long for a response, or exceed the limits. */
  public synchronized void expire(long nowNanos) {
    while (!held.isEmpty()
        && (nowNanos - held.getFirst().sinceNanos >= HOLD_NANOS
            || held.size() > HELD_MAX
            || heldBytes > HELD_BYTES_MAX)) {
      heldBytes -= held.removeFirst().frame.data().length;
      refused.run();
    }
  }

  private synchronized List<Opened.Frame> release(long sender, long floor) {
    opener.prove(sender, floor);
    List<Opened.Frame> fresh = new ArrayList<>();
    for (var each = held.iterator(); each.hasNext(); ) {
      Opened.Frame frame = each.next().frame;
      if (frame.header().session() == sender) {
        each.remove();
        heldBytes -= frame.data().length;
        if (frame.header().counter() > floor) {
          fresh.add(frame);
        } else {
          refused.run();
        }
      }
    }
    return fresh;
  }
}
