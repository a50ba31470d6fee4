package dev.starling.core.step.wire;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Description;
import dev.starling.core.PeerMessage;
import dev.starling.core.PeerMessage.Applied;
import dev.starling.core.PeerMessage.Described;
import dev.starling.core.PeerMessage.Extended;
import dev.starling.core.PeerMessage.OfEarlyClaim;
import dev.starling.core.PeerMessage.Relayed;
import dev.starling.core.PeerMessage.SilenceConfirmed;
import dev.starling.core.PeerMessage.SilenceQuestion;
import dev.starling.core.step.links.Impairments;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.membership.MemberId;
import dev.starling.membership.ViewId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a {@link PeerMessage}. Speakers of different releases share a cluster during an
 * upgrade, so these bytes never change; {@code WireProtocolTest} compares them with a stored copy.
 *
 * <p>Each message starts with the version (1 byte, 1) and the kind (1 byte). The kinds continue as
 * follows.
 *
 * <p>Kind 1, {@link Described}:
 *
 * <ol>
 *   <li>the sequence (8 bytes);
 *   <li>the view: its creator's node and incarnation, and its sequence (8 bytes each);
 *   <li>flags (1 byte): 1 settled, 2 draining, 4 established, 8 prefixes follow;
 *   <li>the number of links (1 byte), and in sorted order each name's length (1 byte) and bytes;
 *   <li>the number of MAC addresses (1 byte), and the sorted addresses (6 bytes each);
 *   <li>up to the end, the sorted last-resort prefixes, each as the length of its address in bytes
 *       (1 byte), the address, and the prefix length (1 byte).
 * </ol>
 *
 * <p>Kind 2, {@link Applied}: the sequence (8 bytes).
 *
 * <p>Kind 3, {@link Relayed}: the origin and the destination (node and incarnation, 8 bytes each),
 * and then a whole message of another kind.
 *
 * <p>Kind 4, {@link Extended}: the number of fields (1 byte), each field in order as type (1 byte),
 * length (2 bytes) and value, and then a whole message of kind 1.
 *
 * <p>Kinds 5 and 6, {@link SilenceQuestion} and {@link SilenceConfirmed}: the number, and the
 * owner's node and incarnation (8 bytes each).
 *
 * <p>Every release rejects a description with an unknown flag or further bytes. Two lists of a
 * description therefore carry more than they were made for, and only this class knows how:
 *
 * <ul>
 *   <li>The sender's {@link ProtocolBits} are in the list of MAC addresses, as the last five bytes
 *       of an address that begins with {@code 0x53}. That is a multicast address, which no link can
 *       have.
 *   <li>All kinds of {@link Impairments} share the list of prefixes; see {@link #prefixesOf}.
 * </ul>
 */
public final class PeerMessageCodec {
  private static final int SETTLED = 1;
  private static final int DRAINING = 2;
  private static final int ESTABLISHED = 4;
  private static final int HAS_PREFIXES = 8;

  private static final int RELAY_HEADER_BYTES = 34;
  private static final long PROTOCOL_PREFIX = 0x53;

  private PeerMessageCodec() {}

  /**
   * Returns a node's impairments in the form of {@link Description#lastResortFor}.
   *
   * <p>A service that lacks a card becomes the /32 or /128 of its first IP. That is enough, because
   * a prefix that contains one IP of such a service counts for all of them. If the list is full,
   * the failed link checks are left out first, and then the missing cards.
   *
   * <p>The conversion has no inverse: a failed link check may give a /32 too. A receiver needs
   * none, because the election treats all kinds alike. The sender elects by this form as well, so
   * that it agrees with its peers when the list is cut short.
   */
  public static SortedSet<Subnet> prefixesOf(Impairments impairments) {
    SortedSet<Subnet> all = new TreeSet<>(impairments.lostSubnets());
    all.addAll(
        impairments.lackingCard().stream()
            .map(ips -> new Subnet(ips.first(), ips.first().isIpv6() ? 128 : 32))
            .limit(PeerMessage.SUBNETS_MAX - all.size())
            .toList());
    all.addAll(
        impairments.failingLinkCheck().stream()
            .limit(PeerMessage.SUBNETS_MAX - all.size())
            .toList());
    return all;
  }

  /** Returns the wire format of a message. */
  public static byte[] encode(PeerMessage message) {
    return switch (message) {
      case Applied(long sequence) -> {
        byte[] bytes = new byte[10];
        header(bytes, 2, sequence);
        yield bytes;
      }
      case OfEarlyClaim it -> {
        byte[] bytes = new byte[26];
        header(bytes, it instanceof SilenceQuestion ? 5 : 6, it.number())
            .putLong(it.owner().node())
            .putLong(it.owner().incarnation());
        yield bytes;
      }
      case Described described -> encode(described);
      case Extended(Described described, SortedMap<Integer, List<Byte>> fields) -> {
        byte[] head = ExtensionFields.encode(fields);
        byte[] tail = encode(described);
        ByteBuffer out = ByteBuffer.allocate(2 + head.length + tail.length);
        yield out.put((byte) 1).put((byte) 4).put(head).put(tail).array();
      }
      case Relayed(MemberId origin, MemberId destination, PeerMessage inner) -> {
        byte[] bytes = encode(inner);
        ByteBuffer out = ByteBuffer.allocate(RELAY_HEADER_BYTES + bytes.length);
        out.put((byte) 1).put((byte) 3);
        out.putLong(origin.node()).putLong(origin.incarnation());
        out.putLong(destination.node()).putLong(destination.incarnation());
        yield out.put(bytes).array();
      }
    };
  }

  private static byte[] encode(Described message) {
    Description description = message.description();
    SortedSet<String> links = description.usableLinks();
    SortedSet<MacAddress> macs = macsWithProtocol(message);
    if (links.size() > PeerMessage.LINKS_MAX) {
      throw new IllegalStateException(links.size() + " links");
    }
    if (macs.size() > PeerMessage.LINKS_MAX) {
      throw new IllegalStateException(macs.size() + " hardware addresses");
    }
    int length = 37 + MacAddress.LENGTH * macs.size();
    for (String link : links) {
      length += 1 + link.getBytes(StandardCharsets.UTF_8).length;
    }
    for (Subnet subnet : description.lastResortFor()) {
      length += 2 + subnet.first().address().getAddress().length;
    }
    byte[] bytes = new byte[length];
    ByteBuffer out = header(bytes, 1, message.sequence());
    ViewId view = message.view();
    out.putLong(view.creator().node()).putLong(view.creator().incarnation());
    out.putLong(view.sequence());
    int flags =
        (description.settled() ? SETTLED : 0)
            | (description.draining() ? DRAINING : 0)
            | (message.established() ? ESTABLISHED : 0)
            | (description.lastResortFor().isEmpty() ? 0 : HAS_PREFIXES);
    out.put((byte) flags).put((byte) links.size());
    for (String link : links) {
      byte[] name = link.getBytes(StandardCharsets.UTF_8);
      out.put((byte) name.length).put(name);
    }
    out.put((byte) macs.size());
    for (MacAddress mac : macs) {
      out.putShort((short) (mac.value() >>> 32)).putInt((int) mac.value());
    }
    for (Subnet subnet : description.lastResortFor()) {
      byte[] address = subnet.first().address().getAddress();
      out.put((byte) address.length).put(address).put((byte) subnet.length());
    }
    return bytes;
  }

  /**
   * Parses a message, and returns null instead of throwing if it is malformed. Only the exact
   * output of {@link #encode} is accepted, which rules out duplicate names and invalid UTF-8.
   */
  public static @Nullable PeerMessage parse(byte[] bytes) {
    boolean relayed = bytes.length > RELAY_HEADER_BYTES && bytes[1] == 3;
    PeerMessage message = relayed ? relayed(bytes) : read(bytes);
    return message != null && Arrays.equals(encode(message), bytes) ? message : null;
  }

  private static @Nullable Relayed relayed(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes).position(2);
    var origin = new MemberId(in.getLong(), in.getLong());
    var destination = new MemberId(in.getLong(), in.getLong());
    PeerMessage inner = read(Arrays.copyOfRange(bytes, in.position(), bytes.length));
    return inner == null ? null : new Relayed(origin, destination, inner);
  }

  private static @Nullable PeerMessage read(byte[] bytes) {
    if (bytes.length < 10 || bytes[0] != 1) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, 2, bytes.length - 2);
    if (bytes[1] == 4) {
      return extended(in);
    }
    long sequence = in.getLong();
    return switch (bytes[1]) {
      case 1 -> described(sequence, in);
      case 2 -> in.hasRemaining() ? null : new Applied(sequence);
      case 5, 6 -> in.remaining() == 16 ? ofEarlyClaim(bytes[1], sequence, in) : null;
      default -> null;
    };
  }

  private static OfEarlyClaim ofEarlyClaim(int kind, long number, ByteBuffer in) {
    var owner = new MemberId(in.getLong(), in.getLong());
    return kind == 5 ? new SilenceQuestion(number, owner) : new SilenceConfirmed(number, owner);
  }

  private static @Nullable Extended extended(ByteBuffer in) {
    SortedMap<Integer, List<Byte>> fields = ExtensionFields.read(in);
    if (fields == null || in.remaining() < 10 || in.get() != 1 || in.get() != 1) {
      return null;
    }
    Described described = described(in.getLong(), in);
    return described == null ? null : new Extended(described, fields);
  }

  private static ByteBuffer header(byte[] bytes, int kind, long sequence) {
    return ByteBuffer.wrap(bytes).put((byte) 1).put((byte) kind).putLong(sequence);
  }

  private static @Nullable Described described(long sequence, ByteBuffer in) {
    if (in.remaining() < 26) {
      return null;
    }
    var view = new ViewId(new MemberId(in.getLong(), in.getLong()), in.getLong());
    int flags = in.get();
    int count = in.get();
    if ((flags & ~(SETTLED | DRAINING | ESTABLISHED | HAS_PREFIXES)) != 0
        || count < 0
        || count > PeerMessage.LINKS_MAX) {
      return null;
    }
    SortedSet<String> links = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      int length = in.hasRemaining() ? in.get() : -1;
      if (length < 1 || length > in.remaining()) {
        return null;
      }
      byte[] name = new byte[length];
      in.get(name);
      String link = new String(name, StandardCharsets.UTF_8);
      if (!PeerMessage.isLinkName(link)) {
        return null;
      }
      links.add(link);
    }
    SortedSet<MacAddress> macs = macs(in);
    SortedSet<Subnet> lastResortFor = subnets(in);
    if (macs == null || lastResortFor == null) {
      return null;
    }
    boolean settled = (flags & SETTLED) != 0;
    boolean draining = (flags & DRAINING) != 0;
    boolean established = (flags & ESTABLISHED) != 0;
    var description = new Description(settled, draining, links, lastResortFor);
    return new Described(sequence, view, description, established, linksIn(macs), protocolIn(macs));
  }

  private static SortedSet<MacAddress> macsWithProtocol(Described message) {
    SortedSet<MacAddress> all = new TreeSet<>(message.macs());
    for (long word : message.protocol().words()) {
      all.add(new MacAddress(PROTOCOL_PREFIX << ProtocolBits.WIDTH | word));
    }
    return all;
  }

  private static SortedSet<MacAddress> linksIn(SortedSet<MacAddress> macs) {
    SortedSet<MacAddress> links = new TreeSet<>(macs);
    links.removeIf(PeerMessageCodec::isProtocol);
    return links;
  }

  private static ProtocolBits protocolIn(SortedSet<MacAddress> macs) {
    return new ProtocolBits(
        macs.stream()
            .filter(PeerMessageCodec::isProtocol)
            .map(mac -> mac.value() - (PROTOCOL_PREFIX << ProtocolBits.WIDTH))
            .toList());
  }

  private static boolean isProtocol(MacAddress mac) {
    return mac.value() >>> ProtocolBits.WIDTH == PROTOCOL_PREFIX;
  }

  /* Reads subnets up to the end of the message; returns null if they are malformed. */
  private static @Nullable SortedSet<Subnet> subnets(ByteBuffer in) {
    SortedSet<Subnet> subnets = new TreeSet<>();
    for (int i = 0; in.hasRemaining(); i++) {
      byte[] address = new byte[Byte.toUnsignedInt(in.get())];
      if (i == PeerMessage.SUBNETS_MAX || in.remaining() <= address.length) {
        return null;
      }
      int length = Byte.toUnsignedInt(in.get(address).get());
      try {
        subnets.add(new Subnet(new ServiceIp(InetAddress.getByAddress(address)), length));
      } catch (UnknownHostException | IllegalArgumentException e) {
        return null;
      }
    }
    return subnets;
  }

  private static @Nullable SortedSet<MacAddress> macs(ByteBuffer in) {
    int count = in.hasRemaining() ? in.get() : -1;
    if (count < 0 || count > PeerMessage.LINKS_MAX || in.remaining() < count * MacAddress.LENGTH) {
      return null;
    }
    SortedSet<MacAddress> macs = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      long high = Short.toUnsignedLong(in.getShort());
      macs.add(new MacAddress(high << 32 | Integer.toUnsignedLong(in.getInt())));
    }
    return macs;
  }
}
