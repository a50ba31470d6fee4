package dev.starling.speaker.core.connections;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.FieldCodec;
import dev.starling.speaker.core.LinkAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a member tells its peers of its connections. An IP travels as its {@link #key}.
 *
 * <p>On the wire a holder has its flags (1 byte); the number of cards (1), and for each the number
 * of addresses (1) and each address with its prefix length; and the keys of {@code draining} and of
 * {@code serving}. Keys (4 each) follow their number (2). The field has the sender as a holder, the
 * number of absent nodes (1), and for each its name, its age (4) and a holder.
 *
 * @param ready whether the speaker has taken over what its predecessor on that host held
 * @param leaving whether the speaker is about to end
 * @param stopping whether that is a stop, which prolongs its addresses
 * @param absent the absent holders, for members that have joined since
 */
record HolderReport(
    boolean forwards,
    boolean resets,
    boolean ready,
    boolean leaving,
    boolean stopping,
    List<List<LinkAddress>> cards,
    Set<Integer> draining,
    Set<Integer> serving,
    List<Absence> absent) {
  private static final int CARDS_MAX = 4;
  private static final int ADDRESSES_MAX = 6;
  private static final int ABSENT_MAX = 3;

  /** The most bytes beside the keys. */
  static final int HEAD_BYTES =
      (1 + ABSENT_MAX) * (7 + CARDS_MAX * (1 + 18 * ADDRESSES_MAX)) + 260 * ABSENT_MAX;

  /** The last report of a node whose speaker left {@code ageMillis} before the present view. */
  record Absence(String node, int ageMillis, HolderReport last) {}

  /** Returns an IPv4 address itself, and a hash that differs within each IPv6 /96. */
  static int key(ServiceIp ip) {
    ByteBuffer words = ByteBuffer.wrap(ip.address().getAddress());
    int key = 0;
    while (words.hasRemaining()) {
      key = key * 0x9e3779b1 + words.getInt();
    }
    return key;
  }

  boolean holds(int key) {
    return serving.contains(key) || draining.contains(key);
  }

  /** Returns the field, without the keys beyond {@code keysMax}. */
  List<Byte> encode(int keysMax) {
    ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + 4 * keysMax);
    int left = write(out, keysMax);
    for (Absence each : counted(out, absent, ABSENT_MAX)) {
      FieldCodec.putBytes(out, each.node.getBytes(StandardCharsets.ISO_8859_1));
      left = each.last.write(out.putInt(each.ageMillis), left);
    }
    return FieldCodec.written(out);
  }

  /** Returns how many more keys may follow. */
  private int write(ByteBuffer out, int keysMax) {
    int phase = (ready ? 4 : 0) | (leaving ? 8 : 0) | (stopping ? 16 : 0);
    out.put((byte) ((forwards ? 1 : 0) | (resets ? 2 : 0) | phase));
    for (List<LinkAddress> card : counted(out, cards, CARDS_MAX)) {
      for (LinkAddress address : counted(out, card, ADDRESSES_MAX)) {
        FieldCodec.putIp(out, address.ip());
        out.put((byte) address.subnet().length());
      }
    }
    int left = keysMax - putKeys(out, draining, keysMax);
    return left - putKeys(out, serving, left);
  }

  private static <T> List<T> counted(ByteBuffer out, Collection<T> all, int max) {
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
  static @Nullable HolderReport decode(List<Byte> field) {
    return FieldCodec.read(field, in -> read(in, true));
  }

  private static HolderReport read(ByteBuffer in, boolean sender) {
    int flags = in.get();
    List<List<LinkAddress>> cards = new ArrayList<>();
    for (int left = count(in, CARDS_MAX); left > 0; left--) {
      cards.add(
          Stream.generate(() -> new LinkAddress(FieldCodec.getIp(in), Byte.toUnsignedInt(in.get())))
              .limit(count(in, ADDRESSES_MAX))
              .toList());
    }
    Set<Integer> draining = keys(in);
    Set<Integer> serving = keys(in);
    List<Absence> absent = new ArrayList<>();
    for (int left = sender ? count(in, ABSENT_MAX) : 0; left > 0; left--) {
      String node = new String(FieldCodec.getBytes(in), StandardCharsets.ISO_8859_1);
      absent.add(new Absence(node, Math.max(0, in.getInt()), read(in, false)));
    }
    return new HolderReport(
        (flags & 1) != 0,
        (flags & 2) != 0,
        (flags & 4) != 0,
        (flags & 8) != 0,
        (flags & 16) != 0,
        cards,
        draining,
        serving,
        absent);
  }

  private static int count(ByteBuffer in, int max) {
    int count = Byte.toUnsignedInt(in.get());
    if (count > max) {
      throw new IllegalArgumentException(count + " entries exceed " + max);
    }
    return count;
  }

  private static Set<Integer> keys(ByteBuffer in) {
    return Stream.generate(in::getInt)
        .limit(Short.toUnsignedInt(in.getShort()))
        .collect(Collectors.toSet());
  }

  /** Whether this member has a card on a segment of the host with that {@code support}. */
  boolean sharesSegment(KernelReport.Support support) {
    return support.cards().values().stream().anyMatch(it -> !addressesBeside(it).isEmpty());
  }

  /**
   * Returns this member's addresses on the segment of another node's card; none if it has no card
   * there.
   */
  List<ServiceIp> addressesBeside(List<LinkAddress> card) {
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
