package dev.starling.core.ownership.servicelist;

import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The services of one member's file, as ranges of consecutive IPs with equal settings. It travels
 * in that member's description.
 *
 * <p>Suppose that an operator adds an IP to n1's file, but not yet to n2's. By the hash, n1 may
 * elect n2, which knows nothing of the IP, and so no node would answer. From n2's list, n1 learns
 * which IPs n2 <i>refuses</i>, and leaves n2 out of their election. ServiceListTest pins the
 * format.
 *
 * <p>On the wire: {@code digest} (8 bytes), the number of expected nodes (2 bytes) and their digest
 * (4 bytes), {@code complete} (1 byte), the number of ranges (2 bytes), and each range: first and
 * last address behind their length (1 byte), flags (1 byte: 1 ownable, 2 unique) and two digests (4
 * bytes each).
 *
 * @param digest of all that the files must agree on but the expected nodes, even if not complete
 * @param complete false if the list ends at {@link #RANGES_MAX}; nothing is known of higher IPs
 */
record ServiceList(
    long digest, int expected, int expectedDigest, boolean complete, List<Range> ranges) {
  /** Keeps a description below 12 KB. */
  static final int RANGES_MAX = 256;

  private static final int RANGE_BYTES_MAX = 43;

  /**
   * Consecutive IPs.
   *
   * @param ownable whether the member's file lists it, and names a link that is usable there
   * @param nodes a digest of the setting {@code nodes}
   * @param links a digest of the setting {@code interfaces}
   */
  record Range(
      ServiceIp first, ServiceIp last, boolean ownable, boolean unique, int nodes, int links) {
    Range {
      if (first.isIpv6() != last.isIpv6() || first.compareTo(last) > 0) {
        throw new IllegalArgumentException("not a range: " + first + " to " + last);
      }
    }

    Range withOwnable(boolean value) {
      return new Range(first, last, value, unique, nodes, links);
    }
  }

  ServiceList {
    ranges = List.copyOf(ranges);
    if (ranges.size() > RANGES_MAX || (!complete && ranges.isEmpty())) {
      throw new IllegalArgumentException(ranges.size() + " ranges");
    }
    for (int i = 1; i < ranges.size(); i++) {
      if (ranges.get(i - 1).last.compareTo(ranges.get(i).first) >= 0) {
        throw new IllegalArgumentException("the ranges are not in order");
      }
    }
  }

  /** Returns this list with the expected nodes of {@code other}. */
  ServiceList withExpectedOf(ServiceList other) {
    return new ServiceList(digest, other.expected, other.expectedDigest, complete, ranges);
  }

  /** Whether the list tells if the member has {@code ip}. */
  boolean covers(ServiceIp ip) {
    return complete || ip.compareTo(ranges.getLast().last) <= 0;
  }

  /** Returns the range that has {@code ip}, or null. */
  @Nullable Range find(ServiceIp ip) {
    int low = 0;
    int high = ranges.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      Range range = ranges.get(middle);
      if (ip.compareTo(range.first) < 0) {
        high = middle - 1;
      } else if (ip.compareTo(range.last) > 0) {
        low = middle + 1;
      } else {
        return range;
      }
    }
    return null;
  }

  /** Whether both lists have {@code ip}, for the same nodes and interfaces. */
  boolean agreesWith(ServiceList other, ServiceIp ip) {
    Range one = find(ip);
    Range two = other.find(ip);
    return one != null && two != null && one.nodes == two.nodes && one.links == two.links;
  }

  /** Returns those of {@code ips} that the member will not answer for. It skips the others. */
  List<ServiceIp> refused(SortedMap<ServiceIp, ?> ips) {
    List<ServiceIp> refused = new ArrayList<>();
    ServiceIp from = null;
    for (Range range : ranges) {
      if (range.ownable) {
        refused.addAll(
            (from == null ? ips.headMap(range.first) : ips.subMap(from, range.first)).keySet());
        from = range.last;
      }
    }
    refused.addAll((from == null ? ips : ips.tailMap(from)).keySet());
    // Each gap began with the last IP of a range.
    refused.removeIf(ip -> !covers(ip) || isOwnable(ip));
    return refused;
  }

  private boolean isOwnable(ServiceIp ip) {
    Range range = find(ip);
    return range != null && range.ownable;
  }

  List<Byte> encode() {
    ByteBuffer out = ByteBuffer.allocate(17 + RANGE_BYTES_MAX * ranges.size());
    out.putLong(digest).putShort((short) expected).putInt(expectedDigest);
    out.put((byte) (complete ? 1 : 0)).putShort((short) ranges.size());
    for (Range range : ranges) {
      FieldCodec.putIp(out, range.first);
      FieldCodec.putIp(out, range.last);
      out.put((byte) ((range.ownable ? 1 : 0) | (range.unique ? 2 : 0)));
      out.putInt(range.nodes).putInt(range.links);
    }
    return FieldCodec.written(out);
  }

  /** Returns the list in a field, or null if it is malformed. */
  static @Nullable ServiceList parse(List<Byte> field) {
    return FieldCodec.read(field, ServiceList::read);
  }

  private static ServiceList read(ByteBuffer in) {
    long digest = in.getLong();
    int expected = Short.toUnsignedInt(in.getShort());
    int expectedDigest = in.getInt();
    boolean complete = in.get() != 0;
    List<Range> ranges = new ArrayList<>();
    for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
      ServiceIp first = FieldCodec.getIp(in);
      ServiceIp last = FieldCodec.getIp(in);
      int flags = in.get();
      ranges.add(
          new Range(first, last, (flags & 1) != 0, (flags & 2) != 0, in.getInt(), in.getInt()));
    }
    return new ServiceList(digest, expected, expectedDigest, complete, ranges);
  }
}
