package dev.starling.core;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.wire.ExtensionFields;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.membership.MemberId;
import dev.starling.membership.ViewId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A message between speakers, on top of the membership.
 *
 * <p>Each message starts with the version (1 byte, 1) and the kind (1 byte). The kinds continue as
 * follows.
 *
 * <p>Kind 1, {@link Described}:
 *
 * <ol>
 *   <li>the sequence (8 bytes);
 *   <li>the view: its creator's node and incarnation, and its sequence (8 bytes each);
 *   <li>flags (1 byte): 1 settled, 2 draining, 4 established, 8 subnets follow;
 *   <li>the number of links (1 byte), and in sorted order each name's length (1 byte) and bytes;
 *   <li>the number of MAC addresses (1 byte), and the sorted addresses (6 bytes each);
 *   <li>up to the end, the sorted lost subnets, each as the length of its address in bytes (1
 *       byte), the address, and the prefix length (1 byte).
 * </ol>
 *
 * <p>Kind 2, {@link Applied}: the sequence (8 bytes).
 *
 * <p>Kind 3, {@link Relayed}: the origin and the destination (node and incarnation, 8 bytes each),
 * and then a whole message of another kind.
 *
 * <p>Kind 4, {@link Extended}: the number of fields (1 byte), each field in order as type (1 byte),
 * length (2 bytes) and value, and then a whole message of kind 1.
 */
public sealed interface PeerMessage {
  /** The most links in a description, and the most MAC addresses. */
  int LINKS_MAX = 64;

  /** The most lost subnets in a description. */
  int SUBNETS_MAX = 64;

  /** The most bytes in a link's name: IFNAMSIZ without the final zero. */
  int LINK_NAME_MAX = 15;

  /**
   * The sender's description number {@code sequence}, sent in {@code view}.
   *
   * @param established whether the group has finished forming
   * @param macs the MAC addresses that the sender's claims come from, and its {@code Protocol} bits
   */
  record Described(
      long sequence,
      ViewId view,
      Description description,
      boolean established,
      SortedSet<MacAddress> macs)
      implements PeerMessage {
    /** Copies the set. */
    public Described {
      macs = Collections.unmodifiableSortedSet(new TreeSet<>(macs));
    }
  }

  /**
   * A description with further fields. A receiver skips the types that it does not know, and a
   * relay passes them on.
   *
   * @param fields the values by type, from 0 to 255
   */
  record Extended(Described described, SortedMap<Integer, List<Byte>> fields)
      implements PeerMessage {
    /** Copies the fields, and checks their limits. */
    public Extended {
      fields = ExtensionFields.checkedCopy(fields);
    }
  }

  /** Acknowledges the receiver's description {@code sequence}: the sender now elects by it. */
  record Applied(long sequence) implements PeerMessage {}

  /**
   * A message from {@code origin} to {@code destination} through a third member.
   *
   * @param message never another {@code Relayed}: a message takes at most two hops
   */
  record Relayed(MemberId origin, MemberId destination, PeerMessage message)
      implements PeerMessage {
    private static final int HEADER_BYTES = 34;
  }

  /** Returns the wire format of a message. */
  static byte[] encode(PeerMessage message) {
    return switch (message) {
      case Applied(long sequence) -> {
        byte[] bytes = new byte[10];
        header(bytes, 2, sequence);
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
        ByteBuffer out = ByteBuffer.allocate(Relayed.HEADER_BYTES + bytes.length);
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
    if (links.size() > LINKS_MAX) {
      throw new IllegalStateException(links.size() + " links");
    }
    if (message.macs().size() > LINKS_MAX) {
      throw new IllegalStateException(message.macs().size() + " hardware addresses");
    }
    int length = 37 + MacAddress.LENGTH * message.macs().size();
    for (String link : links) {
      length += 1 + link.getBytes(StandardCharsets.UTF_8).length;
    }
    for (Subnet subnet : description.lostSubnets()) {
      length += 2 + subnet.first().address().getAddress().length;
    }
    byte[] bytes = new byte[length];
    ByteBuffer out = header(bytes, 1, message.sequence());
    ViewId view = message.view();
    out.putLong(view.creator().node()).putLong(view.creator().incarnation());
    out.putLong(view.sequence());
    int flags =
        (description.settled() ? 1 : 0)
            | (description.draining() ? 2 : 0)
            | (message.established() ? 4 : 0)
            | (description.lostSubnets().isEmpty() ? 0 : 8);
    out.put((byte) flags).put((byte) links.size());
    for (String link : links) {
      byte[] name = link.getBytes(StandardCharsets.UTF_8);
      out.put((byte) name.length).put(name);
    }
    out.put((byte) message.macs().size());
    for (MacAddress mac : message.macs()) {
      out.putShort((short) (mac.value() >>> 32)).putInt((int) mac.value());
    }
    for (Subnet subnet : description.lostSubnets()) {
      byte[] address = subnet.first().address().getAddress();
      out.put((byte) address.length).put(address).put((byte) subnet.length());
    }
    return bytes;
  }

  /**
   * Parses a message, and returns null instead of throwing if it is malformed. Only the exact
   * output of {@link #encode} is accepted, which rules out duplicate names and invalid UTF-8.
   */
  static @Nullable PeerMessage parse(byte[] bytes) {
    boolean relayed = bytes.length > Relayed.HEADER_BYTES && bytes[1] == 3;
    PeerMessage message = relayed ? relayed(bytes) : read(bytes);
    return message != null && Arrays.equals(encode(message), bytes) ? message : null;
  }

  /**
   * Whether a description may have this link name. Terminals show it, so control characters are not
   * allowed.
   */
  static boolean isLinkName(String name) {
    int length = name.getBytes(StandardCharsets.UTF_8).length;
    return length > 0
        && length <= LINK_NAME_MAX
        && name.codePoints().noneMatch(Character::isISOControl);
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
      default -> null;
    };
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
    if ((flags & ~15) != 0 || count < 0 || count > LINKS_MAX) {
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
      if (!isLinkName(link)) {
        return null;
      }
      links.add(link);
    }
    SortedSet<MacAddress> macs = macs(in);
    SortedSet<Subnet> lost = subnets(in);
    if (macs == null || lost == null) {
      return null;
    }
    Description description = new Description((flags & 1) != 0, (flags & 2) != 0, links, lost);
    return new Described(sequence, view, description, (flags & 4) != 0, macs);
  }

  /* Reads subnets up to the end of the message; returns null if they are malformed. */
  private static @Nullable SortedSet<Subnet> subnets(ByteBuffer in) {
    SortedSet<Subnet> subnets = new TreeSet<>();
    for (int i = 0; in.hasRemaining(); i++) {
      byte[] address = new byte[Byte.toUnsignedInt(in.get())];
      if (i == SUBNETS_MAX || in.remaining() <= address.length) {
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
    if (count < 0 || count > LINKS_MAX || in.remaining() < count * MacAddress.LENGTH) {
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
