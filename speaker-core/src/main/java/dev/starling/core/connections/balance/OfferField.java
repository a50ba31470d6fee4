package dev.starling.core.connections.balance;

import dev.starling.core.connections.balance.buckets.BucketReport;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.step.wire.FieldCodec;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A member's <i>offer</i>: the balanced IPs for which it takes new flows. It is a field of the
 * member's description.
 *
 * <p>Only n2 knows when it has the address and has passed its probes. If the owner n1 gave it flows
 * merely because it is a member, the first ones would be lost. So n1 waits for this field.
 *
 * <p>On the wire: a byte of flags, the number of further bytes (2), and one bit for each of the
 * {@code serving} keys in the member's {@link HolderReport}, in ascending order.
 *
 * @param routes the families in which the member can answer clients behind a router
 */
public record OfferField(BucketReport.ReturnRoutes routes, List<Byte> bits) {
  /** The type of this field in a description. */
  public static final int TYPE = 17;

  private static final int IPV4 = 1;
  private static final int IPV6 = 2;

  static OfferField of(
      BucketReport.ReturnRoutes routes, Set<Integer> offered, HolderReport report) {
    int[] keys = sortedKeys(report);
    BitSet bits = new BitSet();
    for (int i = 0; i < keys.length; i++) {
      bits.set(i, offered.contains(keys[i]));
    }
    byte[] bytes = bits.toByteArray();
    return new OfferField(
        routes, IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
  }

  /** Returns the offered keys, given the report of the same description. */
  Set<Integer> keys(HolderReport report) {
    int[] keys = sortedKeys(report);
    Set<Integer> offered = new HashSet<>();
    for (int i = 0; i < Math.min(keys.length, Byte.SIZE * bits.size()); i++) {
      if ((bits.get(i / Byte.SIZE) >> (i % Byte.SIZE) & 1) != 0) {
        offered.add(keys[i]);
      }
    }
    return offered;
  }

  private static int[] sortedKeys(HolderReport report) {
    return report.serving().stream().mapToInt(Integer::intValue).sorted().toArray();
  }

  List<Byte> encode() {
    ByteBuffer out = ByteBuffer.allocate(3 + bits.size());
    out.put((byte) ((routes.ipv4() ? IPV4 : 0) | (routes.ipv6() ? IPV6 : 0)));
    out.putShort((short) bits.size());
    bits.forEach(out::put);
    return FieldCodec.written(out);
  }

  /** Returns null for a malformed field. */
  static @Nullable OfferField decode(List<Byte> field) {
    return FieldCodec.read(
        field,
        in -> {
          int flags = in.get();
          return new OfferField(
              new BucketReport.ReturnRoutes((flags & IPV4) != 0, (flags & IPV6) != 0),
              Stream.generate(in::get).limit(Short.toUnsignedInt(in.getShort())).toList());
        });
  }
}
