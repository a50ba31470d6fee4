package dev.starling.membership.seal;

import java.nio.ByteBuffer;
import java.util.Optional;
import javax.crypto.spec.GCMParameterSpec;

/**
 * The unencrypted start of a frame, {@value #LENGTH} bytes, big-endian: version (1), key id (4),
 * session (8), time (4), counter (8), newest key id (4). The tag covers the header, then the
 * cluster's name, then the {@link FrameRoute}.
 *
 * @param keyId the key that sealed the frame
 * @param session a random number that the sender's process draws at its start
 * @param unixSeconds when the frame was sealed, modulo 2^32
 * @param counter rises with each frame of a session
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

  /**
   * Where the counter of a session begins. Release 0.5 begins at 0, and accepts any counter, so a
   * counter shows under the tag whether its sender responds to challenges.
   */
  static final long COUNTER_BASE = 1L << 62;

  /** The first byte of every frame. */
  static final byte VERSION = 1;

  /** Where the time begins, which the counter follows. */
  private static final int NONCE_AT = 13;

  private static final int NONCE_LENGTH = Integer.BYTES + Long.BYTES;

  /** Reads the header at {@code offset}. The caller has checked the length and the version. */
  static FrameHeader read(byte[] frame, int offset) {
    ByteBuffer in = ByteBuffer.wrap(frame, offset + 1, LENGTH - 1);
    return new FrameHeader(in.getInt(), in.getLong(), in.getInt(), in.getLong(), in.getInt());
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

  // For 0.5 members: only their clock can show that a session is fresh.
  /** Whether the sender responds to no challenge. */
  public boolean reliesOnClock() {
    return counter < COUNTER_BASE;
  }

  /** Writes the header to the start of {@code frame}. */
  void write(byte[] frame) {
    ByteBuffer.wrap(frame)
        .put(VERSION)
        .putInt(keyId)
        .putLong(session)
        .putInt(unixSeconds)
        .putLong(counter)
        .putInt(newestId);
  }

  /**
   * Returns the AES-GCM parameters of the frame at {@code offset}. Its nonce has 12 bytes: the
   * time, then the counter. The time is included because a virtual machine that is restored from a
   * snapshot repeats its counter.
   */
  static GCMParameterSpec parameters(byte[] frame, int offset) {
    return new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, frame, offset + NONCE_AT, NONCE_LENGTH);
  }
}
