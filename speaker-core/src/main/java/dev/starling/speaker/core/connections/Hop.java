package dev.starling.speaker.core.connections;

import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/**
 * What the kernel does with a packet of an unknown connection that arrives on {@code link}. The TTL
 * counts the hops, and each copy lowers it by one:
 *
 * <ol>
 *   <li>A TTL above {@link #TTL_MAX} is a client's, and becomes {@link #TTL_BASE} + {@code size}.
 *   <li>With a TTL above the base, the packet goes to {@code next}, if there is one.
 *   <li>Otherwise, with a TTL above 1, it goes to {@code tail}, if there is one.
 *   <li>Otherwise this host takes it.
 * </ol>
 *
 * @param size the hops round the ring; 0 without {@code next}
 * @param tail a holder whose speaker is gone, and which may therefore pass nothing on
 */
public record Hop(String link, int size, @Nullable ServiceIp next, @Nullable ServiceIp tail) {
  public static final int TTL_BASE = 8;
  public static final int SIZE_MAX = 8;
  public static final int TTL_MAX = TTL_BASE + SIZE_MAX;
}
