package dev.starling.core.step.wire;

import java.util.List;

/**
 * The release whose protocol a speaker speaks, oldest first.
 *
 * <p>Each description declares it, as {@link ProtocolBits}. Each release sets the bits of the one
 * before it, and one more, so an older speaker takes a newer one for its equal. A feature that
 * changes the election stays off until all members speak its release. Otherwise an upgraded n1 and
 * an old n2 would elect different owners.
 */
public enum Protocol {
  /** Any release that lacks a bit of the next constant. */
  EARLIER("earlier", 0),

  V0_5("0.5", 0x38f1_65bfL),

  V0_6("0.6", V0_5.bits | (1L << 30));

  /** The protocol of this build. */
  public static final Protocol CURRENT = V0_6;

  /** A speaker stands aside while a member speaks an older protocol than this one. */
  public static final Protocol OLDEST = V0_5;

  private static final List<Protocol> NEWEST_FIRST = List.of(values()).reversed();

  private final String release;
  private final long bits;

  Protocol(String release, long bits) {
    this.release = release;
    this.bits = bits;
  }

  /** Returns the newest known protocol that has all of its bits among the declared ones. */
  public static Protocol of(ProtocolBits declared) {
    for (Protocol protocol : NEWEST_FIRST) {
      for (long word : declared.words()) {
        if ((word & protocol.bits) == protocol.bits) {
          return protocol;
        }
      }
    }
    return EARLIER;
  }

  /** Returns the release's number, such as "0.5". */
  public String release() {
    return release;
  }

  public boolean isAtLeast(Protocol other) {
    return compareTo(other) >= 0;
  }

  /** Returns what a speaker of this release declares. */
  public ProtocolBits bits() {
    return new ProtocolBits(List.of(bits));
  }
}
