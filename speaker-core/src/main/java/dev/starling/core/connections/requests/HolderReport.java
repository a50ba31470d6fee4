package dev.starling.core.connections.requests;

import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a member tells its peers of its connections, in a field of its description.
 *
 * <p>Suppose that an IP has moved from n1 to n2, and n1 still serves a download. From n1's report
 * n2 learns that n1 is a <i>holder</i> of the IP, and at which address it takes packets. Without it
 * n2 could not pass the download's packets on, and would reset the connection. The report also
 * repeats the last reports of holders whose speakers are gone, for members that have not seen them
 * leave. An IP travels as its four-byte {@link #key}, so that 1,000 IPs fit into one message.
 *
 * <p>On the wire a holder has its flags (1 byte); the number of cards (1), and for each the number
 * of addresses (1) and each address with its prefix length; and the keys of {@code draining} and of
 * {@code serving}. Keys (4 each) follow their number (2). The field has the sender as a holder, the
 * number of absent nodes (1), and for each its name, its age (4) and a holder.
 *
 * <p>An extension follows if it fits: further absent nodes in the same form, and then the ranks of
 * the sender and of each absent node. They are a mode (1), and with {@link #LISTED} one byte for
 * each key in ascending order.
 *
 * @param cards the host's own addresses on each link where clients' packets may arrive
 * @param draining the IPs that it has lost, and whose connections it still serves
 * @param serving the other IPs in whose rings it belongs
 * @param absent the absent holders, for members that have joined since
 * @param ranks the {@code Ranks} above 0 by key; null if the extension did not fit
 */
public record HolderReport(
    Set<Flag> flags,
    List<List<LinkAddress>> cards,
    Set<Integer> draining,
    Set<Integer> serving,
    List<Absence> absent,
    @Nullable Map<Integer, Integer> ranks) {
  private static final int CARDS_MAX = 4;
  private static final int ADDRESSES_MAX = 6;
  private static final int ABSENT_MAX = 3;
  private static final int FURTHER_MAX = 13;
  private static final int UNRANKED = 0;
  private static final int ALL_ZERO = 1;
  private static final int LISTED = 2;

  /** The most bytes beside the keys. */
  public static final int HEAD_BYTES =
      (1 + ABSENT_MAX) * (7 + CARDS_MAX * (1 + 18 * ADDRESSES_MAX)) + 260 * ABSENT_MAX;

  /** What the host can do, and where its speaker is in its life. */
  public enum Flag {
    /** Its kernel can pass packets on, and some IP has a drain. */
    FORWARDS(1),
    /** It can keep a copy of a peer's connections, and wake their clients. */
    RESETS(2),
    /** The speaker has taken over what its predecessor on that host held. */
    READY(4),
    /** The speaker is about to end, for a restart or a stop. */
    LEAVING(8),
    /** That end is a stop, before which the speaker prolongs its addresses. */
    STOPPING(16);

    private final int bit;

    Flag(int bit) {
      this.bit = bit;
    }
  }

  /** The last report of a node whose speaker left {@code ageMillis} before the present view. */
  public record Absence(String node, int ageMillis, HolderReport last) {}

  /** Returns an IPv4 address itself, and a hash that differs within each IPv6 /96. */
  public static int key(ServiceIp ip) {
    ByteBuffer words = ByteBuffer.wrap(ip.address().getAddress());
    int key = 0;
    while (words.hasRemaining()) {
      key = key * 0x9e3779b1 + words.getInt();
    }
    return key;
  }

  public boolean forwards() {
    return flags.contains(Flag.FORWARDS);
  }

  public boolean resets() {
    return flags.contains(Flag.RESETS);
  }

  public boolean ready() {
    return flags.contains(Flag.READY);
  }

  public boolean leaving() {
    return flags.contains(Flag.LEAVING);
  }

  public boolean stopping() {
    return flags.contains(Flag.STOPPING);
  }

  public boolean holds(int key) {
    return serving.contains(key) || draining.contains(key);
  }

  public int rank(int key) {
    return ranks == null ? 0 : ranks.getOrDefault(key, 0);
  }

  private HolderReport with(List<Absence> others, @Nullable Map<Integer, Integer> ranked) {
    return new HolderReport(flags, cards, draining, serving, others, ranked);
  }

  /** Returns the holder with all its keys, and without the absent nodes. */
  public List<Byte> encodeAlone() {
    return with(List.of(), ranks).encode(2 * keyCount());
  }

  private int keyCount() {
    return draining.size() + serving.size();
  }

  /** Returns the field, without the keys beyond {@code keysMax}. */
  public List<Byte> encode(int keysMax) {
    ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + 4 * keysMax);
    int left = write(out, keysMax);
    for (Absence each : putCount(out, absent, ABSENT_MAX)) {
      left = write(out, each, left);
    }
    int end = out.position();
    try {
      // A rank is found by its key's position, so no key may be missing.
      if (keyCount() + absent.stream().limit(ABSENT_MAX).mapToInt(it -> it.last.keyCount()).sum()
          <= keysMax) {
        writeExtension(out);
      }
    } catch (BufferOverflowException _) {
      out.position(end);
    }
    return FieldCodec.written(out);
  }

  private void writeExtension(ByteBuffer out) {
    for (Absence each : putCount(out, absent.stream().skip(ABSENT_MAX).toList(), FURTHER_MAX)) {
      write(out, each, Integer.MAX_VALUE);
    }
    writeRanks(out);
    absent.stream().limit(ABSENT_MAX + FURTHER_MAX).forEach(each -> each.last.writeRanks(out));
  }

  private void writeRanks(ByteBuffer out) {
    int mode = ranks == null ? UNRANKED : ranks.isEmpty() ? ALL_ZERO : LISTED;
    out.put((byte) mode);
    if (mode == LISTED) {
      for (int key : sortedKeys()) {
        out.put((byte) rank(key));
      }
    }
  }

  private List<Integer> sortedKeys() {
    return Stream.concat(draining.stream(), serving.stream()).distinct().sorted().toList();
  }

  private static int write(ByteBuffer out, Absence absence, int keysMax) {
    FieldCodec.putBytes(out, absence.node.getBytes(StandardCharsets.ISO_8859_1));
    return absence.last.write(out.putInt(absence.ageMillis), keysMax);
  }

  /** Returns how many more keys may follow. */
  private int write(ByteBuffer out, int keysMax) {
    out.put((byte) flags.stream().mapToInt(flag -> flag.bit).sum());
    for (List<LinkAddress> card : putCount(out, cards, CARDS_MAX)) {
      for (LinkAddress address : putCount(out, card, ADDRESSES_MAX)) {
        FieldCodec.putIp(out, address.ip());
        out.put((byte) address.subnet().length());
      }
    }
    int left = keysMax - putKeys(out, draining, keysMax);
    return left - putKeys(out, serving, left);
  }

  /** Writes how many of the entries follow, and returns those. */
  private static <T> List<T> putCount(ByteBuffer out, Collection<T> all, int max) {
    out.put((byte) Math.min(all.size(), max));
    return all.stream().limit(max).toList();
  }

  private static int putKeys(ByteBuffer out, Set<Integer> keys, int max) {
    int count = Math.min(keys.size(), max);
    out.putShort((short) count);
    keys.stream().mapToInt(Integer::intValue).sorted().limit(count).forEach(out::putInt);
    return count;
  }

  /** Returns null for a malformed field. */
  public static @Nullable HolderReport decode(List<Byte> field) {
    return FieldCodec.read(
        field, in -> readHolder(in).with(readAbsences(in, ABSENT_MAX), null).readExtension(in));
  }

  private HolderReport readExtension(ByteBuffer in) {
    if (!in.hasRemaining()) {
      return this;
    }
    List<Absence> all = new ArrayList<>(absent);
    all.addAll(readAbsences(in, FURTHER_MAX));
    Map<Integer, Integer> own = readRanks(in);
    all.replaceAll(
        it -> new Absence(it.node, it.ageMillis, it.last.with(List.of(), it.last.readRanks(in))));
    return with(all, own);
  }

  private @Nullable Map<Integer, Integer> readRanks(ByteBuffer in) {
    int mode = readCount(in, LISTED);
    Map<Integer, Integer> found = new HashMap<>();
    if (mode == LISTED) {
      sortedKeys().forEach(key -> found.put(key, Byte.toUnsignedInt(in.get())));
      found.values().removeIf(rank -> rank == 0);
    }
    return mode == UNRANKED ? null : found;
  }

  private static List<Absence> readAbsences(ByteBuffer in, int max) {
    List<Absence> absent = new ArrayList<>();
    for (int left = readCount(in, max); left > 0; left--) {
      String node = new String(FieldCodec.getBytes(in), StandardCharsets.ISO_8859_1);
      absent.add(new Absence(node, Math.max(0, in.getInt()), readHolder(in)));
    }
    return absent;
  }

  private static HolderReport readHolder(ByteBuffer in) {
    int bits = in.get();
    Set<Flag> flags = EnumSet.allOf(Flag.class);
    flags.removeIf(flag -> (bits & flag.bit) == 0);
    List<List<LinkAddress>> cards = new ArrayList<>();
    for (int left = readCount(in, CARDS_MAX); left > 0; left--) {
      cards.add(
          Stream.generate(() -> new LinkAddress(FieldCodec.getIp(in), Byte.toUnsignedInt(in.get())))
              .limit(readCount(in, ADDRESSES_MAX))
              .toList());
    }
    Set<Integer> draining = readKeys(in);
    Set<Integer> serving = readKeys(in);
    return new HolderReport(flags, cards, draining, serving, List.of(), null);
  }

  private static int readCount(ByteBuffer in, int max) {
    int count = Byte.toUnsignedInt(in.get());
    if (count > max) {
      throw new IllegalArgumentException(count + " entries exceed " + max);
    }
    return count;
  }

  private static Set<Integer> readKeys(ByteBuffer in) {
    return Stream.generate(in::getInt)
        .limit(Short.toUnsignedInt(in.getShort()))
        .collect(Collectors.toSet());
  }

  /** Whether this member has a card on a segment of the host with that {@code support}. */
  public boolean sharesSegment(KernelReport.Support support) {
    return support.cards().values().stream().anyMatch(it -> !addressesBeside(it).isEmpty());
  }

  /** Returns the address by which another node's card reaches this member, or null. */
  public @Nullable ServiceIp addressOn(List<LinkAddress> card, boolean ipv6) {
    return addressesBeside(card).stream()
        .filter(it -> it.isIpv6() == ipv6)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns this member's addresses on the segment of another node's card; none if it has no card
   * there.
   */
  public List<ServiceIp> addressesBeside(List<LinkAddress> card) {
    for (List<LinkAddress> own : cards) {
      List<ServiceIp> shared =
          own.stream()
              .filter(it -> !it.isLinkLocal() && !card.contains(it))
              .map(LinkAddress::ip)
              .filter(ip -> card.stream().anyMatch(it -> it.subnet().contains(ip)))
              .toList();
      if (!shared.isEmpty()) {
        Stream<ServiceIp> linkLocal =
            own.stream().filter(LinkAddress::isLinkLocal).map(LinkAddress::ip);
        // A host's own clients can be forwarded only to an address that has a route.
        return Stream.concat(shared.stream(), linkLocal.filter(ServiceIp::isIpv6)).toList();
      }
    }
    return List.of();
  }
}
