package dev.starling.netfilter;

import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** Parses the datagrams of one nfnetlink reply in place. An attribute is named by its offset. */
final class Reply {
  /** The netlink header and the nfnetlink header. */
  static final int HEADER_BYTES = 20;

  static final int ABSENT = -1;

  private static final int NETLINK_HEADER_BYTES = 16;
  private static final int NLMSG_ERROR = 2;
  private static final int NLMSG_DONE = 3;
  private static final int NLA_TYPE_MASK = 0x3fff;

  /** Takes the messages of a reply. */
  interface Reader {
    /** Returns whether it wants the next message. */
    boolean read(Reply message) throws IOException;
  }

  /** The kernel's first error, or 0. */
  int errno;

  private final ByteBuffer in;
  private int start;
  private int end;

  Reply(ByteBuffer buffer) {
    in = buffer.order(ByteOrder.nativeOrder());
  }

  /** Reads the datagram in the buffer, and returns whether the reader wants more. */
  boolean read(int length, Reader reader) throws IOException {
    require(length <= in.limit());
    for (start = 0; start < length; start = aligned(end)) {
      require(length - start >= HEADER_BYTES);
      int size = in.getInt(start);
      require(size >= HEADER_BYTES && size <= length - start);
      end = start + size;
      int type = in.getChar(start + 4);
      if (type == NLMSG_ERROR || type == NLMSG_DONE) {
        errno = errno == 0 ? -in.getInt(start + 16) : errno;
      } else if (!reader.read(this)) {
        return false;
      }
    }
    return true;
  }

  /** Returns an attribute of the message, or {@link #ABSENT}. */
  int find(int type) throws IOException {
    return search(start + HEADER_BYTES, end, type);
  }

  /** Returns an attribute within another one, or {@link #ABSENT}. */
  int find(int parent, int type) throws IOException {
    return parent == ABSENT ? ABSENT : search(parent + 4, parent + in.getChar(parent), type);
  }

  private int search(int from, int to, int type) throws IOException {
    for (int at = from; at < to; at += aligned(in.getChar(at))) {
      require(to - at >= 4 && in.getChar(at) >= 4 && in.getChar(at) <= to - at);
      if ((in.getChar(at + 2) & NLA_TYPE_MASK) == type) {
        return at;
      }
    }
    return ABSENT;
  }

  /** Returns the last four bytes of a value as a number; 0 for {@link #ABSENT}. */
  int number(int attribute) {
    int value = 0;
    int length = attribute == ABSENT ? 0 : in.getChar(attribute);
    for (int at = Math.max(4, length - 4); at < length; at++) {
      value = value << 8 | (in.get(attribute + at) & 0xff);
    }
    return value;
  }

  byte[] bytes(int attribute) throws IOException {
    require(attribute != ABSENT);
    byte[] value = new byte[in.getChar(attribute) - 4];
    in.get(attribute + 4, value);
    return value;
  }

  String text(int attribute) throws IOException {
    byte[] value = bytes(attribute);
    require(value.length > 0);
    return new String(value, 0, value.length - 1, StandardCharsets.UTF_8);
  }

  ServiceIp address(int attribute) throws IOException {
    byte[] value = bytes(attribute);
    require(value.length == 4 || value.length == 16);
    return ServiceIp.ofBytes(value);
  }

  /** Returns a number in network order, from a message that is a struct. */
  int numberAt(int offset, int length) throws IOException {
    int value = 0;
    for (int at = field(offset, length), to = at + length; at < to; at++) {
      value = value << 8 | (in.get(at) & 0xff);
    }
    return value;
  }

  ServiceIp addressAt(int offset, int length) throws IOException {
    byte[] value = new byte[length];
    in.get(field(offset, length), value);
    return ServiceIp.ofBytes(value);
  }

  private int field(int offset, int length) throws IOException {
    require(NETLINK_HEADER_BYTES + offset + length <= end - start);
    return start + NETLINK_HEADER_BYTES + offset;
  }

  static int aligned(int length) {
    return (length + 3) & ~3;
  }

  private static void require(boolean wellFormed) throws IOException {
    if (!wellFormed) {
      throw new IOException("malformed netlink reply");
    }
  }
}
