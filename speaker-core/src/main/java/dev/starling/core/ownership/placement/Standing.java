package dev.starling.core.ownership.placement;

import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What one node declares about its rank: a {@link Bid} for each IP, and the IPs that it holds.
 * Immutable, and equal if the bytes are.
 *
 * <p>All members elect from these declarations, so they must all read the same. A standing is
 * therefore always parsed from its bytes, also on the node that made it. Suppose that n1 has more
 * entries than fit into a message. If n1 elected by all of them, and n2 by those that arrived, both
 * could win one IP. StandingTest pins the format.
 *
 * <p>On the wire: the fallback bid, {@code stableMillis} (8 bytes), a digest of the settings (4
 * bytes), the number of entries (2 bytes), each entry as a bid and a list of IPs, and the list of
 * held IPs. A bid is a byte of flags (1 demoted, 2 excluded, 4 stable, 8 together, 16 weighted, 64
 * probe failed, 128 probe pending) and a byte for the preference. The severity of each weighted
 * entry follows the held IPs, as one byte ({@link SeverityCodec}). A {@link Allotment} comes last
 * if the fallback bid has the flag 32. In an entry, that flag means {@link Bid#BEST}.
 */
final class Standing {
  /** The value of {@link #stableMillis} once every failback time has passed. */
  static final long LONG_AGO = Long.MAX_VALUE;

  /** The value of {@link #stableMillis} that is too short even for a failback time of zero. */
  static final long DAMPED = -1;

  private static final int DEMOTED = 1;
  private static final int EXCLUDED = 2;
  private static final int STABLE = 4;
  private static final int TOGETHER = 8;
  private static final int WEIGHTED = 16;
  private static final int ALLOTMENT = 32;
  private static final int MOVED = 32;
  private static final int PROBE_FAILED = 64;
  private static final int PROBE_PENDING = 128;
  private static final int COUNT_BYTES = 2;
  private static final int ENTRY_BYTES_MIN = 4;
  private static final int BYTES_MIN = 18;

  /** What a node declares by sending nothing. */
  static final Standing NEUTRAL =
      of(SeverityCodec.HOSTS, Bid.NEUTRAL, LONG_AGO, 0, List.of(), new TreeSet<>(), BYTES_MIN);

  /**
   * The bid for one service of the node's own file.
   *
   * @param together whether the first of {@code ips} stands for all in the hash
   */
  record Entry(Bid bid, boolean together, List<ServiceIp> ips) {
    private Entry withSeverity(SeverityCodec codec, byte value) {
      return new Entry(codec.read(bid, value), together, ips);
    }
  }

  private final SeverityCodec codec;
  private final List<Byte> field;
  private final Bid fallback;
  private final long stableMillis;
  private final int digest;
  private final SortedMap<ServiceIp, Entry> entries = new TreeMap<>();
  private final SortedSet<ServiceIp> held;
  private final @Nullable Allotment allotment;

  private Standing(SeverityCodec codec, List<Byte> field, ByteBuffer in) {
    this.codec = codec;
    this.field = field;
    fallback = bid(in.get(), in.get());
    stableMillis = in.getLong();
    digest = in.getInt();
    List<Entry> read = new ArrayList<>();
    BitSet weighted = new BitSet();
    for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
      byte flags = in.get();
      weighted.set(read.size(), (flags & WEIGHTED) != 0);
      Bid bid = bid(flags, in.get());
      bid = (flags & MOVED) == 0 ? bid : Bid.BEST;
      read.add(new Entry(bid, (flags & TOGETHER) != 0, IpListCodec.read(in)));
    }
    held = Collections.unmodifiableSortedSet(new TreeSet<>(IpListCodec.read(in)));
    weighted.stream().forEach(i -> read.set(i, read.get(i).withSeverity(codec, in.get())));
    read.forEach(entry -> entry.ips.forEach(ip -> entries.putIfAbsent(ip, entry)));
    allotment = (field.getFirst() & ALLOTMENT) != 0 ? Allotment.read(in) : null;
  }

  /** Reads a field; returns null if it is malformed. */
  static @Nullable Standing parse(SeverityCodec codec, List<Byte> field) {
    return FieldCodec.read(field, in -> new Standing(codec, field, in));
  }

  /**
   * Returns a standing of at most {@code bytesMax} bytes. It lacks the entries and held IPs that do
   * not fit, so that this node elects by exactly what its peers receive.
   */
  static Standing of(
      SeverityCodec codec,
      Bid fallback,
      long stableMillis,
      int digest,
      List<Entry> entries,
      SortedSet<ServiceIp> held,
      int bytesMax) {
    ByteBuffer out = ByteBuffer.allocate(Math.max(bytesMax, BYTES_MIN));
    put(out, fallback, /* together= */ false);
    int countAt = out.putLong(stableMillis).putInt(digest).position();
    out.putShort((short) 0).limit(out.capacity() - COUNT_BYTES);
    int count = 0;
    ByteBuffer weights = ByteBuffer.allocate(entries.size());
    for (Entry entry : entries) {
      count += putWhole(out, entry, weights) ? 1 : 0;
    }
    IpListCodec.write(out.putShort(countAt, (short) count).limit(out.limit() + COUNT_BYTES), held);
    out.limit(out.capacity()).put(weights.flip());
    return Objects.requireNonNull(parse(codec, FieldCodec.written(out)));
  }

  private static boolean putWhole(ByteBuffer out, Entry entry, ByteBuffer weights) {
    if (out.remaining() < ENTRY_BYTES_MIN) {
      return false;
    }
    int start = out.position();
    put(out, entry.bid, entry.together);
    boolean whole = IpListCodec.write(out, entry.ips) == entry.ips.size();
    if (whole && SeverityCodec.hasByte(entry.bid)) {
      whole = out.hasRemaining();
      if (whole) {
        out.limit(out.limit() - 1);
        weights.put(SeverityCodec.write(entry.bid));
      }
    }
    out.position(whole ? out.position() : start);
    return whole;
  }

  private static void put(ByteBuffer out, Bid bid, boolean together) {
    int health =
        switch (bid.health()) {
          case HEALTHY -> 0;
          case DEMOTED -> SeverityCodec.hasByte(bid) ? DEMOTED | WEIGHTED : DEMOTED;
          case EXCLUDED -> EXCLUDED;
        };
    if (bid.probed() != null) {
      health |= bid.probed() == Unfitness.PROBE_FAILED ? PROBE_FAILED : PROBE_PENDING;
    }
    health |= bid.equals(Bid.BEST) ? MOVED : 0;
    out.put((byte) (health | (bid.stable() ? STABLE : 0) | (together ? TOGETHER : 0)));
    out.put((byte) bid.preference());
  }

  private static Bid bid(byte flags, byte preference) {
    ServiceHealth health = (flags & DEMOTED) != 0 ? ServiceHealth.DEMOTED : ServiceHealth.HEALTHY;
    Unfitness probed = (flags & PROBE_PENDING) != 0 ? Unfitness.PROBE_PENDING : null;
    return new Bid(
        (flags & EXCLUDED) != 0 ? ServiceHealth.EXCLUDED : health,
        (flags & STABLE) != 0,
        Byte.toUnsignedInt(preference),
        ServiceHealth.FULL_WEIGHT,
        null,
        (flags & PROBE_FAILED) != 0 ? Unfitness.PROBE_FAILED : probed);
  }

  /** Appends as much of an allotment as fits into {@code bytesMax}. */
  Standing with(Allotment wanted, int bytesMax) {
    if (bytesMax < field.size() + COUNT_BYTES) {
      return this;
    }
    ByteBuffer out = ByteBuffer.allocate(bytesMax);
    field.forEach(out::put);
    wanted.write(out.put(0, (byte) (field.getFirst() | ALLOTMENT)));
    return Objects.requireNonNull(parse(codec, FieldCodec.written(out)));
  }

  /** Whether the node declares an allotment, even an empty one. */
  boolean allots() {
    return allotment != null;
  }

  Allotment allotment() {
    return allotment == null ? Allotment.EMPTY : allotment;
  }

  /** Returns what is left without the entries, the held IPs and the allotment. */
  Standing withoutIps() {
    return entries.isEmpty() && held.isEmpty() && allotment == null
        ? this
        : of(codec, fallback, stableMillis, digest, List.of(), new TreeSet<>(), BYTES_MIN);
  }

  List<Byte> field() {
    return field;
  }

  /** Returns the bid for each IP without an entry, from the defaults of the node's file. */
  Bid fallback() {
    return fallback;
  }

  /** Returns how long the node has been fit, rounded down to a failback time of a shared rule. */
  long stableMillis() {
    return stableMillis;
  }

  /** Returns the digest of the placement settings in the node's file. It affects no election. */
  int digest() {
    return digest;
  }

  SortedMap<ServiceIp, Entry> entries() {
    return Collections.unmodifiableSortedMap(entries);
  }

  /** Returns the IP that stands for this one in the hash; null without {@code together}. */
  @Nullable ServiceIp hashKey(ServiceIp ip) {
    Entry entry = entries.get(ip);
    return entry != null && entry.together ? entry.ips.getFirst() : null;
  }

  /** Returns the IPs with a failback time that the node owns. */
  SortedSet<ServiceIp> held() {
    return held;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Standing standing && field.equals(standing.field);
  }

  @Override
  public int hashCode() {
    return field.hashCode();
  }
}
