package dev.starling.membership.seal;

import java.util.Optional;
import javax.crypto.spec.GCMParameterSpec;

/**
 * The unencrypted start of a frame, {@value #LENGTH} bytes, big-endian: version (1), key id (4),
 * session (8), time (4), counter (8), newest key id (4). The tag covers the header, then the
 * cluster's name, then the {@link Route}.
 *
 * @param keyId the key that sealed the frame
 * @param session a random number that the sender's process draws at its start
 * @param unixSeconds when the frame was sealed, modulo 2^32
 * @param counter starts at 1, and never repeats in a session
 * @param newestId the sender's newest key
 */
public record FrameHeader(int keyId, long session, int unixSeconds, long counter, int newestId) {
  /** The length of a header in bytes. */
  public static final int LENGTH = 29;

  /** The length of the tag at a frame's end, in bytes. */
  public static final int TAG_LENGTH = 16;

  /** The number of bytes that sealing adds to a datagram. */
  public static final int OVERHEAD = LENGTH + TAG_LENGTH;

  /** The longest frame that is sent or accepted, in bytes. */
  public static final int FRAME_LENGTH_MAX = 32_768;

  /** The first byte of every frame. */
  static final byte VERSION = 1;

  private static final int KEY_AT = 1;
  private static final int SESSION_AT = 5;
  private static final int TIME_AT = 13;
  private static final int COUNTER_AT = 17;
  private static final int NEWEST_AT = 25;

  /** Reads the header at {@code offset}. The caller has checked the length and the version. */
  static FrameHeader read(byte[] frame, int offset) {
    return new FrameHeader(
        (int) get(frame, offset + KEY_AT, offset + SESSION_AT),
        get(frame, offset + SESSION_AT, offset + TIME_AT),
        (int) get(frame, offset + TIME_AT, offset + COUNTER_AT),
        get(frame, offset + COUNTER_AT, offset + NEWEST_AT),
        (int) get(frame, offset + NEWEST_AT, offset + LENGTH));
  }

  /* Without the JVM's C2 compiler, a ByteBuffer takes several calls for each number. */
  private static long get(byte[] frame, int from, int to) {
    long value = 0;
    for (int at = from; at < to; at++) {
      value = value << Byte.SIZE | (frame[at] & 0xff);
    }
    return value;
  }

  private static void put(byte[] frame, int from, int to, long value) {
    for (int at = from; at < to; at++) {
      frame[at] = (byte) (value >> (Byte.SIZE * (to - 1 - at)));
    }
  }

  /** Returns the header, unauthenticated, if the {@code length} bytes have a frame's shape. */
  public static Optional<FrameHeader> peek(byte[] datagram, int offset, int length) {
    return length >= OVERHEAD && datagram[offset] == VERSION
        ? Optional.of(read(datagram, offset))
        : Optional.empty();
  }

  /** Returns by how many seconds the sender's clock was ahead of {@code nowUnixSeconds}. */
  public int secondsAheadOf(long nowUnixSeconds) {
    return unixSeconds - (int) nowUnixSeconds;
  }

  /** Writes the header to the start of {@code frame}. */
  void write(byte[] frame) {
    frame[0] = VERSION;
    put(frame, KEY_AT, SESSION_AT, keyId);
    put(frame, SESSION_AT, TIME_AT, session);
    put(frame, TIME_AT, COUNTER_AT, unixSeconds);
    put(frame, COUNTER_AT, NEWEST_AT, counter);
    put(frame, NEWEST_AT, LENGTH, newestId);
  }

  /**
   * Returns the AES-GCM parameters of the frame at {@code offset}. Its nonce has 12 bytes: the
   * time, then the counter. The time is included because a virtual machine that is restored from a
   * snapshot repeats its counter.
   */
  static GCMParameterSpec parameters(byte[] frame, int offset) {
    return new GCMParameterSpec(
        TAG_LENGTH * Byte.SIZE, frame, offset + TIME_AT, NEWEST_AT - TIME_AT);
  }
}
