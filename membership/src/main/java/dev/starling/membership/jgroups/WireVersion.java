package dev.starling.membership.jgroups;

/**
 * The version of JGroups that a speaker names in its datagrams, whichever version it runs.
 *
 * <p>JGroups starts each datagram with its own version, and silently drops those of another major
 * or minor version. Suppose that n1 is upgraded to a release with JGroups 5.6, while n2 still has
 * 5.5. Neither would hear the other, and both would answer for the same IPs. So the number belongs
 * to Starling's wire protocol, and not to the library. {@code WireVersionTest} checks that the
 * library still writes and reads the bytes that the number stands for.
 */
final class WireVersion {
  /** JGroups 5.5.9, as 5 bits of major, 5 bits of minor and 6 bits of micro version. */
  static final short SENT = 5 << 11 | 5 << 6 | 9;

  private static final int MAJOR_AND_MINOR = 0xffc0;

  private WireVersion() {}

  /** Replaces the version in a datagram that JGroups has serialized at {@code offset}. */
  static void stamp(byte[] datagram, int offset) {
    datagram[offset] = (byte) (SENT >> Byte.SIZE);
    datagram[offset + 1] = (byte) SENT;
  }

  /** Whether a datagram with this version has the layout that this speaker reads. */
  static boolean isAccepted(short version) {
    return (version & MAJOR_AND_MINOR) == (SENT & MAJOR_AND_MINOR);
  }
}
