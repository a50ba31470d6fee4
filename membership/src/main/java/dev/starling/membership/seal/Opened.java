package dev.starling.membership.seal;

import dev.starling.membership.DropReason;

/** The result of opening a datagram. */
public sealed interface Opened {
  /**
   * An authentic frame that this process has not seen before.
   *
   * @param header the unencrypted part
   * @param data the decrypted payload, which the caller may keep and change
   * @param proven whether it is known to be no recording; see {@link Freshness}
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Frame(FrameHeader header, byte[] data, boolean proven) implements Opened {}

  /** A datagram that was refused. */
  record Dropped(DropReason reason) implements Opened {}
}
