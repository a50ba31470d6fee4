package dev.starling.speaker.core.connections;

import dev.starling.election.ServiceIp;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the kernel does with a packet of an unknown connection that arrives on {@code link}. The
 * packet goes round the ring, and then down the chain of {@link Ranks}. The TTL counts the hops,
 * and each copy lowers it by one:
 *
 * <ol>
 *   <li>A TTL above {@link #ttlMax} becomes {@link #TTL_BASE} + {@code size}.
 *   <li>With a TTL above the base, the packet goes to {@code next}.
 *   <li>With the base, it goes to {@code tail}.
 *   <li>With a lower TTL above 1, it goes to {@code onward}.
 *   <li>Otherwise, or without that neighbour, this host takes it.
 * </ol>
 *
 * @param size the hops in the ring; 0 without {@code next}
 * @param tail the youngest holder whose speaker is away
 * @param onward the next holder in the chain
 */
public record Hop(
    String link,
    int size,
    @Nullable ServiceIp next,
    @Nullable ServiceIp tail,
    @Nullable ServiceIp onward) {
  public static final int TTL_BASE = 8;
  public static final int SIZE_MAX = 8;
  public static final int TTL_MAX = TTL_BASE + SIZE_MAX;

  /** A hop whose chain has only the tail. */
  public Hop(String link, int size, @Nullable ServiceIp next, @Nullable ServiceIp tail) {
    this(link, size, next, tail, tail);
  }

  /** Returns the highest TTL that stays. Without {@code next} the ring ends at this host. */
  public int ttlMax() {
    return next == null ? TTL_BASE : TTL_MAX;
  }

  public Stream<ServiceIp> gateways() {
    return Stream.of(next, tail, onward).flatMap(Stream::ofNullable);
  }
}
