package dev.starling.core.connections.requests;

import dev.starling.election.ServiceIp;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One forwarding rule: what the kernel does with a packet of an unknown connection that arrives on
 * {@code link}. {@code Rings} computes it, and the daemon writes it to nftables.
 *
 * <p>Suppose that the packet arrives at n3, and belongs to n1 or n2. It goes round the <i>ring</i>
 * of the nodes that hold connections, and then down the <i>chain</i> that leads to those without a
 * speaker. The search must end, or a packet that nobody knows would circle, and its client would
 * get no reset. So the packet's TTL counts the hops, and each copy lowers it by one:
 *
 * <ol>
 *   <li>A TTL above {@link #ttlMax} becomes {@link #TTL_BASE} + {@code size}.
 *   <li>With a TTL above the base, the packet goes to {@code next}.
 *   <li>With the base, it goes to {@code tail}.
 *   <li>With a lower TTL above 1, it goes to {@code onward}.
 *   <li>Otherwise, or without that neighbour, this host takes it, or drops it.
 * </ol>
 *
 * @param size the hops in the ring; 0 without {@code next}
 * @param tail the youngest holder whose speaker is away
 * @param onward the next holder in the chain
 * @param wide whether the ring may have more than {@link #SIZE_MAX} members
 * @param drops whether the rules may miss a holder, so that a reset would lack its proof
 */
public record Hop(
    String link,
    int size,
    @Nullable ServiceIp next,
    @Nullable ServiceIp tail,
    @Nullable ServiceIp onward,
    boolean wide,
    boolean drops) {
  public static final int TTL_BASE = 8;
  public static final int SIZE_MAX = 8;

  /** A larger ring would need the TTLs with which distant clients arrive. */
  public static final int WIDE_SIZE_MAX = 23;

  /** Returns the rule of a host that has no other holder in its ring. */
  public static Hop withoutRing(
      String link, @Nullable ServiceIp tail, @Nullable ServiceIp onward, boolean drops) {
    return new Hop(link, /* size= */ 0, /* next= */ null, tail, onward, /* wide= */ false, drops);
  }

  /** Returns the rule that passes nothing on, and drops each packet of an unknown connection. */
  public static Hop droppingAll(String link) {
    return withoutRing(link, /* tail= */ null, /* onward= */ null, /* drops= */ true);
  }

  /** Returns the highest TTL of a packet in a ring. */
  public static int ttlMax(boolean wide) {
    return TTL_BASE + (wide ? WIDE_SIZE_MAX : SIZE_MAX);
  }

  /** Returns the highest TTL that stays. Without {@code next} the ring ends at this host. */
  public int ttlMax() {
    return next == null ? TTL_BASE : ttlMax(wide);
  }

  /**
   * Returns the rule that a stopping speaker leaves. The ring may still end at this host, and the
   * rule cannot learn of a later tail, so the search goes on from here.
   */
  public Hop lasting() {
    ServiceIp further = tail != null ? tail : onward != null ? onward : next;
    return new Hop(link, size, next, further, onward, wide, drops && further == null);
  }

  public Stream<ServiceIp> gateways() {
    return Stream.of(next, tail, onward).flatMap(Stream::ofNullable);
  }
}
