package dev.starling.core.ownership.placement;

import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * Writes a list of IPs compactly, for the fields of a description. A description must fit into one
 * message, and a node may declare thousands of IPs in it. In full length, far fewer would fit, and
 * the settings for the others would have no effect.
 *
 * <p>A list is a count (2 bytes), and for each IP one byte and the bytes in which it differs from
 * the IP before. That byte is 128 for IPv6, plus the number of shared leading bytes. An IP from the
 * same pool as the one before takes two bytes.
 */
public final class IpListCodec {
  private static final int IPV6 = 128;
  private static final int IPV6_BYTES = 16;
  private static final int IPV4_BYTES = 4;

  private IpListCodec() {}

  /** Writes as many IPs as fit, and returns how many those are. The count must fit. */
  public static int write(ByteBuffer out, Collection<ServiceIp> ips) {
    int start = out.position();
    out.putShort((short) 0);
    byte[] last = {};
    int count = 0;
    for (ServiceIp ip : ips) {
      byte[] bytes = ip.address().getAddress();
      int shared = last.length == bytes.length ? Math.max(0, Arrays.mismatch(last, bytes)) : 0;
      if (out.remaining() < 1 + bytes.length - shared) {
        break;
      }
      out.put((byte) ((ip.isIpv6() ? IPV6 : 0) + shared)).put(bytes, shared, bytes.length - shared);
      last = bytes;
      count++;
    }
    out.putShort(start, (short) count);
    return count;
  }

  /** Reads a list, and signals a malformed one as {@code FieldCodec.read} expects. */
  public static List<ServiceIp> read(ByteBuffer in) {
    List<ServiceIp> ips = new ArrayList<>();
    byte[] last = {};
    for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
      int head = Byte.toUnsignedInt(in.get());
      int length = head >= IPV6 ? IPV6_BYTES : IPV4_BYTES;
      int shared = head % IPV6;
      if (shared >= length || (shared > 0 && last.length != length)) {
        throw new IllegalArgumentException(shared + " shared bytes");
      }
      last = Arrays.copyOf(last, length);
      in.get(last, shared, length - shared);
      ips.add(FieldCodec.ip(last));
    }
    return ips;
  }
}
