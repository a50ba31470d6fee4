package dev.starling.settings.config;

import dev.starling.election.ServiceIp;
import dev.starling.settings.config.yaml.YamlNode.Scalar;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads addresses. Null means that a value is absent or has a noted fault. */
public final class AddressReader {
  private static final String WANTED =
      "an IPv4 or IPv6 address, such as 192.0.2.10 or 2001:db8::10";
  private static final int MAX_LENGTH = 200;

  private record Hint(Pattern form, String problem, String remedy) {
    Hint(String regex, String problem, String remedy) {
      this(Pattern.compile(regex), problem, remedy);
    }
  }

  /** Why a text is no address; the first match counts. */
  private static final List<Hint> HINTS =
      List.of(
          new Hint(".+%.*", "is not an IP address", "leave out the % and the scope after it"),
          new Hint(
              ".+ dev .+",
              "names a device",
              "give the address alone, and the device as interfaces"),
          new Hint(
              "[\\p{XDigit}.:]+[.:][\\p{XDigit}]+ ?- ?[\\p{XDigit}.:]+",
              "is a range",
              "list each address"),
          new Hint(
              "([0-9]+(\\.[0-9]+){3}|\\[.*]|):[0-9]+",
              "has a port", "give the address alone, and the port as the setting port"),
          new Hint("\\[.*]", "has brackets", "give the address alone"),
          new Hint(".*,.*", "has a comma", "give one address in each place"),
          new Hint(
              "(?=([0-9]+\\.){3}[0-9]+$)(.*\\.)?0[0-9].*",
              "has a leading zero, which may mean octal", "leave out the zero"));

  private AddressReader() {}

  /** An address that a frame on a segment may name as its sender: no host's own, no group's. */
  public static @Nullable ServiceIp onSegment(Value value) {
    ServiceIp ip = any(value);
    if (ip == null) {
      return null;
    }
    InetAddress address = ip.address();
    if (address.isLoopbackAddress()) {
      return refused(value, "a loopback address");
    }
    return unicast(ip, value);
  }

  /** Returns the prefix length after an address that was read from {@code node} without a fault. */
  static int prefixLength(Value value, ServiceIp ip) {
    String text = String.valueOf(value.word(WANTED));
    int slash = text.indexOf('/');
    return slash >= 0 ? Integer.parseInt(text.substring(slash + 1)) : ip.isIpv6() ? 128 : 32;
  }

  /** An address that a speaker can be reached at; loopback is good for speakers on one host. */
  public static @Nullable InetAddress ofSpeaker(Value value) {
    // On a point-to-point link, both addresses of the prefix belong to hosts (RFC 3021).
    ServiceIp ip = any(value, 1);
    if (ip == null) {
      return null;
    }
    if (ip.isIpv6() && ip.address().isLinkLocalAddress()) {
      refused(value, "an IPv6 link-local address, which is ambiguous without an interface");
      return null;
    }
    ServiceIp unicast = unicast(ip, value);
    return unicast == null ? null : unicast.address();
  }

  /** An address to listen on; the unspecified one means all of them. */
  static @Nullable InetAddress toListen(Value value) {
    if (value.node() instanceof Scalar scalar && scalar.text().equals("localhost")) {
      return ServiceIp.of("127.0.0.1").address();
    }
    ServiceIp ip = any(value);
    if (ip == null) {
      return null;
    }
    if (!ip.address().isAnyLocalAddress() && unicast(ip, value) == null) {
      return null;
    }
    return ip.address();
  }

  /** Any one address. A prefix length after it, as {@code ip address} prints it, is ignored. */
  public static @Nullable ServiceIp any(Value value) {
    return any(value, 0);
  }

  /**
   * As {@link #any(Value)}.
   *
   * @param spareBits with at most this many host bits, the first address of a prefix is a host's
   */
  private static @Nullable ServiceIp any(Value value, int spareBits) {
    String text = value.word(WANTED);
    if (text == null) {
      return null;
    }
    int slash = text.indexOf('/');
    String literal = slash < 0 || text.contains(" ") ? text : text.substring(0, slash);
    ServiceIp ip = ServiceIp.parse(literal);
    if (ip == null) {
      explain(value, literal);
      return null;
    }
    if (!ip.isIpv6() && literal.indexOf(':') >= 0) {
      value.refuse("is IPv4 written as IPv6", "write " + ip);
      return null;
    }
    return slash < 0 || checkHost(ip, text.substring(slash + 1), spareBits, value) ? ip : null;
  }

  /** Returns false after it has noted that the address with its length is not one host's. */
  private static boolean checkHost(ServiceIp ip, String length, int spareBits, Value value) {
    byte[] bytes = ip.address().getAddress();
    int bits = 8 * bytes.length;
    int hostBits = length.matches("[0-9]{1,3}") ? bits - Integer.parseInt(length) : -1;
    if (hostBits < 0) {
      String remedy = "give a length of at most " + bits + ", or the address alone";
      value.refuse("has no prefix length after the /", remedy);
      return false;
    }
    int ones = 0;
    for (int bit = 0; bit < hostBits; bit++) {
      ones += (bytes[bytes.length - 1 - bit / 8] >> (bit % 8)) & 1;
    }
    if (ones == 0 && hostBits > spareBits) {
      String remedy = "list each address, or write " + ip + " for this one alone";
      value.refuse("is a network, and may mean a range", remedy);
      return false;
    }
    if (ones == hostBits && hostBits > 1 && !ip.isIpv6()) {
      refused(value, "the broadcast address of its network");
      return false;
    }
    return true;
  }

  private static void explain(Value value, String text) {
    for (Hint hint : HINTS) {
      if (text.length() <= MAX_LENGTH && hint.form.matcher(text).matches()) {
        value.refuse(hint.problem, hint.remedy);
        return;
      }
    }
    value.refuse("is not an IP address", "give " + WANTED);
  }

  private static @Nullable ServiceIp unicast(ServiceIp ip, Value value) {
    InetAddress address = ip.address();
    byte[] bytes = address.getAddress();
    if (address.isMulticastAddress()) {
      return refused(value, "a multicast address");
    }
    if (address.isAnyLocalAddress() || (!ip.isIpv6() && bytes[0] == 0)) {
      return refused(value, "an unspecified address");
    }
    if (ip.text().equals("255.255.255.255")) {
      return refused(value, "the broadcast address");
    }
    return ip;
  }

  private static @Nullable ServiceIp refused(Value value, String kind) {
    value.refuse("is " + kind, "give a unicast address of the segment");
    return null;
  }
}
