package dev.starling.netfilter;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes the nfnetlink messages of one datagram. Headers have host order, and values network
 * order.
 */
final class Request {

  static final int DUMP = 0x300;
  static final int EXCLUSIVE = 0x200;
  static final int CREATE = 0x400;
  static final int APPEND = 0x800;

  private static final int NLM_F_REQUEST = 0x1;
  private static final int NLA_F_NESTED = 0x8000;
  private static final int DEPTH_MAX = 8;

  private final int[] nests = new int[DEPTH_MAX];
  private ByteBuffer out = ByteBuffer.allocate(1_024).order(ByteOrder.nativeOrder());
  private int depth;
  private int message;

  static int family(boolean ipv6) {
    return (ipv6 ? Family.IPV6 : Family.IPV4).number;
  }

  Request message(int type, int flags, int family) {
    return message(type, flags, family, 0);
  }

  Request message(int type, int flags, int family, int resource) {
    return plainMessage(type, flags, (byte) family, (byte) 0, (byte) 0, (byte) resource);
  }

  /** Begins a message with another header than that of nfnetlink. */
  Request plainMessage(int type, int flags, byte... header) {
    endMessage();
    message = out.position();
    room(Reply.HEADER_BYTES + header.length)
        .putInt(0)
        .putShort((short) type)
        .putShort((short) (flags | NLM_F_REQUEST));
    out.putLong(0).put(header);
    return this;
  }

  /** Begins an attribute that holds all others up to the matching {@link #end}. */
  Request nest(int type) {
    nests[depth++] = out.position();
    return bytes(type | NLA_F_NESTED);
  }

  Request end() {
    int start = nests[--depth];
    out.putShort(start, (short) (out.position() - start));
    return this;
  }

  Request bytes(int type, byte... value) {
    room(value.length + 8).putShort((short) (4 + value.length)).putShort((short) type).put(value);
    out.position(Reply.aligned(out.position()));
    return this;
  }

  Request text(int type, String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    return bytes(type, Arrays.copyOf(bytes, bytes.length + 1));
  }

  Request u16(int type, int value) {
    return bytes(type, (byte) (value >> 8), (byte) value);
  }

  Request u32(int type, int value) {
    return bytes(
        type, (byte) (value >> 24), (byte) (value >> 16), (byte) (value >> 8), (byte) value);
  }

  static byte[] hostOrder(int value) {
    return ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(value).array();
  }

  int size() {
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
      out = ByteBuffer.allocate(2 * out.capacity() + bytes).order(out.order()).put(out.flip());
    }
    return out;
  }
}
