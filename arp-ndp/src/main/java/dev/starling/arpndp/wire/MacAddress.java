package dev.starling.arpndp.wire;

import java.util.HexFormat;
import java.util.Optional;

/**
 * The 48-bit address of an Ethernet port, in the low bits of a long; ordered as unsigned bytes.
 *
 * @param value 0 to 2^48 - 1
 */
public record MacAddress(long value) implements Comparable<MacAddress> {
  public static final MacAddress BROADCAST = new MacAddress(0xffff_ffff_ffffL);

  /** The placeholder for the unknown target in an ARP request. */
  public static final MacAddress ZERO = new MacAddress(0);

  /** How many bytes an address has. */
  public static final int LENGTH = 6;

  private static final long GROUP_BIT = 1L << 40;
  private static final HexFormat TEXT = HexFormat.ofDelimiter(":");

  public MacAddress {
    if (value >>> 48 != 0) {
      throw new IllegalArgumentException("a MAC address has 48 bits");
    }
  }

  /** The address at {@code offset}; the caller has checked the length. */
  public static MacAddress read(byte[] bytes, int offset) {
    return new MacAddress(Octets.u48(bytes, offset));
  }

  /** The address in the form 02:00:5e:10:00:01, in either case; empty for any other text. */
  public static Optional<MacAddress> parse(String text) {
    if (text.length() != 3 * LENGTH - 1) {
      return Optional.empty();
    }
    try {
      return Optional.of(read(TEXT.parseHex(text), 0));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Whether {@code value} is neither multicast, broadcast nor zero. */
  public static boolean isUnicast(long value) {
    return value != 0 && !isGroup(value);
  }

  /** Whether {@code value} is multicast or broadcast. */
  public static boolean isGroup(long value) {
    return (value & GROUP_BIT) != 0;
  }

  public boolean isUnicast() {
    return isUnicast(value);
  }

  @Override
  public int compareTo(MacAddress other) {
    return Long.compare(value, other.value);
  }

  /** The form that {@link #parse} reads, in lower case. */
  @Override
  public String toString() {
    byte[] bytes = new byte[LENGTH];
    Octets.put48(bytes, 0, value);
    return TEXT.formatHex(bytes);
  }
}
