package dev.starling.membership.seal;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A challenge or its response, sealed like any other datagram; see {@link Freshness}. The bytes are
 * 0xff, 0xfe, whether it is a response (1), and three numbers (8 each). No datagram of JGroups
 * starts with those two. Further bytes are ignored.
 *
 * @param challenger the session of the speaker that asks
 * @param askedNanos when it asked, on its own monotonic clock
 * @param value in a challenge, for how many nanoseconds the challenger has listened; in a response,
 *     the responder's counter at the start of that time
 */
public record FreshnessMessage(boolean response, long challenger, long askedNanos, long value) {
  private static final short MARK = (short) 0xfffe;
  private static final int LENGTH = Short.BYTES + 1 + 3 * Long.BYTES;

  /** Returns the handshake in an opened datagram, or nothing if it is none. */
  public static Optional<FreshnessMessage> decode(byte[] data) {
    if (data.length < LENGTH || data[0] != (byte) (MARK >> 8) || data[1] != (byte) MARK) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(data).position(Short.BYTES);
    return Optional.of(
        new FreshnessMessage(in.get() != 0, in.getLong(), in.getLong(), in.getLong()));
  }

  public byte[] encode() {
    return ByteBuffer.allocate(LENGTH)
        .putShort(MARK)
        .put((byte) (response ? 1 : 0))
        .putLong(challenger)
        .putLong(askedNanos)
        .putLong(value)
        .array();
  }
}
