package dev.starling.core.absence.delay;

import dev.starling.core.ownership.placement.IpListCodec;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The IPs that the peers must wait for if a host falls silent, as a field of its description.
 * {@link TakeoverDelays} writes it and reads those of the peers. Immutable.
 *
 * <p>With {@code takeoverDelay}, n2 claims an IP of the silent n1 only after that delay. From n1's
 * last field n2 knows which IPs those are, and how long n1's own delay is, should the two files
 * differ. Without it n2 would take them at once.
 *
 * <p>On the wire: a reserved byte and a count (1 byte). Each group then has a delay in milliseconds
 * (4 bytes), a reserved byte and a list of IPs.
 *
 * @param delaysNanos the host's own takeover delay for each IP, on which its demotion relies
 */
public record HeldIps(SortedMap<ServiceIp, Long> delaysNanos) {
  /** Enough for 2,000 IPs of one pool. */
  private static final int BYTES_MAX = 4_096;

  private static final int GROUP_BYTES = Integer.BYTES + 1 + Short.BYTES;
  private static final int GROUPS_MAX = 255;
  private static final long MILLI = 1_000_000;

  public List<Byte> encode() {
    Map<Long, List<ServiceIp>> groups = new LinkedHashMap<>();
    delaysNanos.forEach(
        (ip, nanos) -> groups.computeIfAbsent(nanos, _ -> new ArrayList<>()).add(ip));
    ByteBuffer out = ByteBuffer.allocate(BYTES_MAX).putShort((short) 0);
    int count = 0;
    for (var group : groups.entrySet()) {
      if (out.remaining() >= GROUP_BYTES && count < GROUPS_MAX) {
        out.putInt((int) (group.getKey() / MILLI)).put((byte) 0);
        IpListCodec.write(out, group.getValue());
        count++;
      }
    }
    return FieldCodec.written(out.put(1, (byte) count));
  }

  /** Returns null for a malformed field. */
  public static @Nullable HeldIps parse(List<Byte> field) {
    return FieldCodec.read(field, HeldIps::read);
  }

  private static HeldIps read(ByteBuffer in) {
    in.get();
    SortedMap<ServiceIp, Long> delays = new TreeMap<>();
    for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
      long nanos = Integer.toUnsignedLong(in.getInt()) * MILLI;
      in.get();
      IpListCodec.read(in).forEach(ip -> delays.put(ip, nanos));
    }
    return new HeldIps(delays);
  }
}
