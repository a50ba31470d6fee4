package dev.starling.core.absence.delay;

import dev.starling.core.ownership.placement.IpListCodec;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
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
 * differ. Without it n2 would take them at once. Release 0.4 also learns from this field for which
 * IPs the host may be the primary, and would otherwise promote a second one during an upgrade.
 *
 * <p>On the wire: the flag {@code partial} (1 byte) and a count (1 byte). Each group then has a
 * delay in milliseconds (4 bytes), the flag {@code undemoted} (1 byte) and a list of IPs.
 *
 * @param partial whether the speaker has just started, and does not know all roles yet
 */
public record HeldIps(boolean partial, SortedMap<ServiceIp, Entry> entries) {
  public static final HeldIps NONE =
      new HeldIps(/* partial= */ false, Collections.emptySortedMap());

  /** Enough for 2,000 IPs of one pool. */
  private static final int BYTES_MAX = 4_096;

  private static final int GROUP_BYTES = Integer.BYTES + 1 + Short.BYTES;
  private static final int GROUPS_MAX = 255;
  private static final long MILLI = 1_000_000;

  /**
   * The terms of one IP.
   *
   * @param delayNanos the host's own takeover delay, on which its demotion relies
   * @param undemoted whether its demotion has failed, and no other host was promoted since
   */
  public record Entry(long delayNanos, boolean undemoted) {}

  public boolean has(ServiceIp ip) {
    return entries.containsKey(ip);
  }

  public boolean isUndemoted(ServiceIp ip) {
    Entry entry = entries.get(ip);
    return entry != null && entry.undemoted;
  }

  public long delayNanos(ServiceIp ip) {
    Entry entry = entries.get(ip);
    return entry == null ? 0 : entry.delayNanos;
  }

  public List<Byte> encode() {
    Map<Entry, List<ServiceIp>> groups = new LinkedHashMap<>();
    entries.forEach((ip, entry) -> groups.computeIfAbsent(entry, _ -> new ArrayList<>()).add(ip));
    ByteBuffer out = ByteBuffer.allocate(BYTES_MAX).put((byte) (partial ? 1 : 0)).put((byte) 0);
    int count = 0;
    for (var group : groups.entrySet()) {
      if (out.remaining() >= GROUP_BYTES && count < GROUPS_MAX) {
        Entry entry = group.getKey();
        out.putInt((int) (entry.delayNanos / MILLI)).put((byte) (entry.undemoted ? 1 : 0));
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
    boolean partial = in.get() != 0;
    SortedMap<ServiceIp, Entry> entries = new TreeMap<>();
    for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
      var entry = new Entry(Integer.toUnsignedLong(in.getInt()) * MILLI, in.get() != 0);
      IpListCodec.read(in).forEach(ip -> entries.put(ip, entry));
    }
    return new HeldIps(partial, entries);
  }
}
