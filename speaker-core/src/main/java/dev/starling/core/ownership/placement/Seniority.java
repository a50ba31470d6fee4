package dev.starling.core.ownership.placement;

import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;

/**
 * How a node served its held IPs before the last merge. Immutable.
 *
 * <p>A <i>hold</i> lets the node that served an IP last keep it despite {@code prefer} or the hash.
 * Suppose that n1 is cut off, and n2 and n3 give its IP to n2. When the partition heals, both n1
 * and n2 hold the IP. Without a comparison the hash would break the tie, and could take the IP from
 * n2, which the clients use. So each declares this record, and the junior gives its hold up:
 * service with a quorum counts most, and then the later takeover. SeniorityTest has the order.
 *
 * <p>On the wire: the generation (4 bytes), the usual level (1 byte), and for each level a list of
 * the IPs that have it instead.
 *
 * @param generation a Lamport clock: a node that took IPs later has a higher one
 */
record Seniority(int generation, Level usual, Map<ServiceIp, Level> exceptions) {
  /** What a node declares by sending nothing. */
  static final Seniority UNDECLARED = new Seniority(0, Level.CONFIRMED, Map.of());

  private static final List<Level> LEVELS = List.of(Level.values());

  static final int BYTES_MAX = 512;

  /** From the weakest hold to the strongest. The order is part of the wire format. */
  enum Level {
    /** The node did not serve the IP. */
    DORMANT,
    /** The node claimed or resumed the IP without a quorum. */
    UNCONFIRMED,
    /** The node has served the IP without a break since it had a quorum. */
    UNBROKEN,
    /** The node served the IP with a quorum, or no member has disputed its hold since. */
    CONFIRMED
  }

  /** Returns exactly what the peers will read. IPs that do not fit get the usual level. */
  static Seniority of(int generation, SortedMap<ServiceIp, Level> levels) {
    Map<Level, Integer> counts = new EnumMap<>(Level.class);
    levels.values().forEach(level -> counts.merge(level, 1, Integer::sum));
    Level usual =
        counts.keySet().stream().max(Comparator.comparing(counts::get)).orElse(Level.CONFIRMED);
    Map<ServiceIp, Level> exceptions = new HashMap<>();
    levels.forEach(
        (ip, level) -> {
          if (level != usual) {
            exceptions.put(ip, level);
          }
        });
    return parse(new Seniority(generation, usual, exceptions).encode());
  }

  Level levelOf(ServiceIp ip) {
    return exceptions.getOrDefault(ip, usual);
  }

  /** Whether this node's hold ends that of {@code other}. Between confirmed holds none does. */
  boolean outranks(Seniority other, ServiceIp ip) {
    int order = levelOf(ip).compareTo(other.levelOf(ip));
    return order > 0
        || (order == 0 && levelOf(ip) != Level.CONFIRMED && generation > other.generation);
  }

  List<Byte> encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES_MAX);
    out.putInt(generation).put((byte) LEVELS.indexOf(usual));
    int left = LEVELS.size();
    for (Level level : Level.values()) {
      List<ServiceIp> ips = new ArrayList<>(exceptions.keySet());
      ips.removeIf(ip -> exceptions.get(ip) != level);
      ips.sort(null);
      left--;
      IpListCodec.write(out.limit(BYTES_MAX - left * Short.BYTES), ips);
    }
    return FieldCodec.written(out);
  }

  /** Reads a field; a malformed one is {@link #UNDECLARED}. */
  static Seniority parse(List<Byte> field) {
    return Objects.requireNonNullElse(FieldCodec.read(field, Seniority::read), UNDECLARED);
  }

  private static Seniority read(ByteBuffer in) {
    int generation = in.getInt();
    int usual = in.get();
    if (generation < 0 || usual < 0 || usual >= LEVELS.size()) {
      throw new IllegalArgumentException("generation " + generation + ", level " + usual);
    }
    Map<ServiceIp, Level> exceptions = new HashMap<>();
    for (Level level : Level.values()) {
      IpListCodec.read(in).forEach(ip -> exceptions.put(ip, level));
    }
    return new Seniority(generation, LEVELS.get(usual), exceptions);
  }
}
