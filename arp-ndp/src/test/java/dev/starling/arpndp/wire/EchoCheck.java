package dev.starling.arpndp.wire;

import java.math.BigInteger;
import java.util.HexFormat;
import java.util.OptionalLong;

/** Compares what {@link EchoPacket} makes of a packet with an independent reading of it. */
final class EchoCheck {
  private static final int DIGITS = 48;
  private static final BigInteger ONES = BigInteger.valueOf(0xffff);

  private EchoCheck() {}

  /** Reads the packet in both families, with the token that it carries and with another. */
  static void check(byte[] packet) {
    String hex = HexFormat.of().formatHex(packet);
    int end = hex.length();
    long carried = end < DIGITS ? 0 : HexFormat.fromHexDigitsToLong(hex, end - 32, end - 16);
    for (boolean ipv6 : new boolean[] {false, true}) {
      OptionalLong wanted =
          isEcho(hex, ipv6, ipv6 ? "81" : "00")
              ? OptionalLong.of(HexFormat.fromHexDigitsToLong(hex, end - 16, end))
              : OptionalLong.empty();
      checkRequest(packet, hex, ipv6);
      if (!new EchoPacket(ipv6, carried).repliedNumber(packet, packet.length).equals(wanted)
          || new EchoPacket(ipv6, ~carried).repliedNumber(packet, packet.length).isPresent()) {
        throw new AssertionError(hex + " is misread with ipv6=" + ipv6);
      }
    }
  }

  private static void checkRequest(byte[] packet, String hex, boolean ipv6) {
    int end = hex.length();
    long number = end < DIGITS ? 0 : HexFormat.fromHexDigitsToLong(hex, end - 16, end);
    int prefix = (int) (number >> 32);
    OptionalLong wanted =
        isEcho(hex, ipv6, ipv6 ? "80" : "08") ? OptionalLong.of(number) : OptionalLong.empty();
    var packets = new EchoPacket(ipv6, 0);
    if (!packets.requestedNumber(packet, packet.length, prefix).equals(wanted)
        || packets.requestedNumber(packet, packet.length, ~prefix).isPresent()) {
      throw new AssertionError(hex + " is misread as a request with ipv6=" + ipv6);
    }
  }

  private static boolean isEcho(String hex, boolean ipv6, String type) {
    if (ipv6 || hex.length() < DIGITS) {
      return hex.length() == DIGITS && hex.startsWith(type);
    }
    int header = 8 * Character.digit(hex.charAt(1), 16);
    if (header < 40 || hex.length() != header + DIGITS || !hex.startsWith(type, header)) {
      return false;
    }
    // A one's complement sum is the remainder of the whole number modulo 0xffff.
    BigInteger message = new BigInteger(hex.substring(header), 16);
    return message.signum() != 0 && message.mod(ONES).signum() == 0;
  }
}
