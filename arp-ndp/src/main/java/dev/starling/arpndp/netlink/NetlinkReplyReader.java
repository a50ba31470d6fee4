package dev.starling.arpndp.netlink;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Reads the datagrams of one netlink reply in place, so that skipping a message allocates nothing.
 *
 * <p>A <i>part</i> of the current message is its {@link #BODY}, or an attribute that a {@code find}
 * method has returned. Offsets count from the start of the part's value. Reading beyond a part
 * throws a {@link NetlinkException}.
 */
public final class NetlinkReplyReader {
  /** A missing attribute. Its value is empty. */
  public static final int ABSENT = -1;

  /** All that follows the netlink header: a struct, and then the attributes. */
  public static final int BODY = -2;

  static final int HEADER_BYTES = 16;

  private static final int ATTRIBUTE_HEADER_BYTES = 4;
  private static final int NFGENMSG_BYTES = 4;
  private static final int NLMSG_ERROR = 2;
  private static final int NLMSG_DONE = 3;
  private static final int NLM_F_DUMP_INTR = 0x10;
  private static final int NLA_TYPE_MASK = 0x3fff;

  /** Takes the messages of a reply, except errors, acknowledgements and the end of a dump. */
  public interface Reader {
    /** Returns whether it wants the next message. */
    boolean read(NetlinkReplyReader message) throws IOException;
  }

  private final ByteBuffer in;
  private int start;
  private int end;
  private int errno;
  private boolean complete;
  private boolean interrupted;

  public NetlinkReplyReader(ByteBuffer buffer) {
    in = buffer.order(ByteOrder.nativeOrder());
  }

  /** Reads the datagram in the buffer, and returns whether the reader wants more. */
  public boolean read(int length, Reader reader) throws IOException {
    require(length <= in.limit());
    for (start = 0; start < length; start = aligned(end)) {
      require(length - start >= HEADER_BYTES);
      int size = in.getInt(start);
      require(size >= HEADER_BYTES && size <= length - start);
      end = start + size;
      interrupted |= (in.getChar(start + 6) & NLM_F_DUMP_INTR) != 0;
      if (type() == NLMSG_ERROR || type() == NLMSG_DONE) {
        errno = errno == 0 ? -hostInt(BODY, 0) : errno;
        complete = true;
      } else if (!reader.read(this)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the kernel's first error, or 0. */
  public int errno() {
    return errno;
  }

  /** Whether an error, an acknowledgement or the end of a dump has arrived. */
  public boolean isComplete() {
    return complete;
  }

  /** Whether a change during the dump may have hidden an entry. */
  public boolean isInterrupted() {
    return interrupted;
  }

  public int type() {
    return in.getChar(start + 4);
  }

  /** Returns an attribute of an nfnetlink message, or {@link #ABSENT}. */
  public int find(int type) throws NetlinkException {
    return findAfter(NFGENMSG_BYTES, type);
  }

  /** Returns an attribute within another one, or {@link #ABSENT}. */
  public int find(int parent, int type) throws NetlinkException {
    return findBetween(parent, 0, length(parent), type);
  }

  /** Returns an attribute of a message whose struct has this size, or {@link #ABSENT}. */
  public int findAfter(int structBytes, int type) throws NetlinkException {
    return findBetween(BODY, structBytes, length(BODY), type);
  }

  /** Returns one of the attributes between two offsets of a part, or {@link #ABSENT}. */
  public int findBetween(int part, int from, int to, int type) throws NetlinkException {
    int at = position(part, from, to - from);
    for (int limit = at + to - from; at < limit; ) {
      require(limit - at >= ATTRIBUTE_HEADER_BYTES);
      int size = in.getChar(at);
      require(size >= ATTRIBUTE_HEADER_BYTES && size <= limit - at);
      if ((in.getChar(at + 2) & NLA_TYPE_MASK) == type) {
        return at;
      }
      at += aligned(size);
    }
    return ABSENT;
  }

  /** Returns the number of bytes in a part's value. */
  public int length(int part) {
    if (part >= 0) {
      return in.getChar(part) - ATTRIBUTE_HEADER_BYTES;
    }
    return part == BODY ? end - start - HEADER_BYTES : 0;
  }

  public int u8(int part, int offset) throws NetlinkException {
    return in.get(position(part, offset, 1)) & 0xff;
  }

  /** Returns 16 bits in host order, without a sign. */
  public int hostShort(int part, int offset) throws NetlinkException {
    return in.getChar(position(part, offset, 2));
  }

  public int hostInt(int part, int offset) throws NetlinkException {
    return in.getInt(position(part, offset, 4));
  }

  /** Returns an attribute's number in host order, or {@code fallback} if its value is empty. */
  public int hostIntOr(int attribute, int fallback) throws NetlinkException {
    return length(attribute) == 0 ? fallback : hostInt(attribute, 0);
  }

  /** Returns the last four bytes of a value in network order; 0 for {@link #ABSENT}. */
  public int number(int attribute) throws NetlinkException {
    int length = length(attribute);
    return number(attribute, Math.max(0, length - 4), Math.min(length, 4));
  }

  /** Returns up to four bytes in network order. */
  public int number(int part, int offset, int length) throws NetlinkException {
    int value = 0;
    for (int at = position(part, offset, length), to = at + length; at < to; at++) {
      value = value << 8 | (in.get(at) & 0xff);
    }
    return value;
  }

  /** Returns the value of an attribute that must be present. */
  public byte[] bytes(int attribute) throws NetlinkException {
    require(attribute != ABSENT);
    return bytes(attribute, 0, length(attribute));
  }

  public byte[] bytes(int part, int offset, int length) throws NetlinkException {
    int at = position(part, offset, length);
    byte[] value = new byte[length];
    in.get(at, value);
    return value;
  }

  /** Returns a string without its terminator. The attribute must be present. */
  public String text(int attribute) throws NetlinkException {
    return new String(bytes(attribute, 0, length(attribute) - 1), StandardCharsets.UTF_8);
  }

  /** Returns the 4 or 16 bytes of an IP address. The attribute must be present. */
  public byte[] address(int attribute) throws NetlinkException {
    require(length(attribute) == 4 || length(attribute) == 16);
    return bytes(attribute);
  }

  /** Checks that a range lies within a part, and returns its position in the buffer. */
  private int position(int part, int offset, int length) throws NetlinkException {
    require(offset >= 0 && length >= 0 && length <= length(part) - offset);
    return (part == BODY ? start + HEADER_BYTES : part + ATTRIBUTE_HEADER_BYTES) + offset;
  }

  static int aligned(int length) {
    return (length + 3) & ~3;
  }

  private static void require(boolean wellFormed) throws NetlinkException {
    if (!wellFormed) {
      throw new NetlinkException("malformed netlink reply");
    }
  }
}
