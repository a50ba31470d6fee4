package dev.starling.arpndp.netlink;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes the netlink messages of one datagram. */
@SuppressWarnings("ByteBufferBackingArray") // every buffer comes from struct()
public final class NetlinkRequestWriter {
  public static final int AF_INET = 2;
  public static final int AF_INET6 = 10;

  // The flags of a message.
  public static final int ACK = 0x4;
  public static final int REPLACE = 0x100;
  public static final int EXCLUSIVE = 0x200;
  public static final int DUMP = 0x300;
  public static final int CREATE = 0x400;
  public static final int APPEND = 0x800;

  private static final int NLM_F_REQUEST = 0x1;
  private static final int NLA_F_NESTED = 0x8000;
  private static final int DEPTH_MAX = 8;

  private final int[] nests = new int[DEPTH_MAX];
  private ByteBuffer out = struct(256);
  private int depth;
  private int message;

  public static byte family(boolean ipv6) {
    return (byte) (ipv6 ? AF_INET6 : AF_INET);
  }

  /** Returns zeros in host order, for the struct that precedes the attributes of a message. */
  public static ByteBuffer struct(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
  }

  /** Begins an nfnetlink message. */
  public NetlinkRequestWriter message(int type, int flags, int family) {
    return message(type, flags, family, 0);
  }

  public NetlinkRequestWriter message(int type, int flags, int family, int resource) {
    return message(type, flags, struct(4).put((byte) family).put(3, (byte) resource));
  }

  /** Begins a message with all bytes of a {@link #struct}, whatever its position. */
  public NetlinkRequestWriter message(int type, int flags, ByteBuffer struct) {
    endMessage();
    message = out.position();
    room(NetlinkReplyReader.HEADER_BYTES + struct.capacity())
        .putInt(0)
        .putShort((short) type)
        .putShort((short) (flags | NLM_F_REQUEST));
    out.putLong(0).put(struct.array());
    return this;
  }

  /** Begins an attribute that holds all others up to the matching {@link #end}. */
  public NetlinkRequestWriter nest(int type) {
    nests[depth++] = out.position();
    return bytes(type | NLA_F_NESTED);
  }

  public NetlinkRequestWriter end() {
    int start = nests[--depth];
    out.putShort(start, (short) (out.position() - start));
    return this;
  }

  public NetlinkRequestWriter bytes(int type, byte... value) {
    room(value.length + 8).putShort((short) (4 + value.length)).putShort((short) type).put(value);
    out.position(NetlinkReplyReader.aligned(out.position()));
    return this;
  }

  public NetlinkRequestWriter text(int type, String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    return bytes(type, Arrays.copyOf(bytes, bytes.length + 1));
  }

  public NetlinkRequestWriter address(int type, InetAddress value) {
    return bytes(type, value.getAddress());
  }

  /** Adds a number in host order, as rtnetlink has it. */
  public NetlinkRequestWriter hostInt(int type, int value) {
    return bytes(type, hostOrder(value));
  }

  /** Adds a number in network order, as nfnetlink has it. */
  public NetlinkRequestWriter u16(int type, int value) {
    return bytes(type, (byte) (value >> 8), (byte) value);
  }

  /** Adds a number in network order, as nfnetlink has it. */
  public NetlinkRequestWriter u32(int type, int value) {
    return bytes(
        type, (byte) (value >> 24), (byte) (value >> 16), (byte) (value >> 8), (byte) value);
  }

  public static byte[] hostOrder(int value) {
    return struct(4).putInt(value).array();
  }

  public int size() {
    return out.position();
  }

  byte[] toBytes() {
    endMessage();
    return Arrays.copyOf(out.array(), out.position());
  }

  private void endMessage() {
    out.putInt(message, out.position() - message);
  }

  private ByteBuffer room(int bytes) {
    if (out.remaining() < bytes) {
      out = struct(2 * out.capacity() + bytes).put(out.flip());
    }
    return out;
  }
}
