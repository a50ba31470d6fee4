package dev.starling.core.connections.reset;

import dev.starling.election.ServiceIp;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One message of the replication, in which n1 keeps its successor n2 informed of its open
 * connections, so that n2 can wake their clients if n1 dies. n1 sends the connections that have
 * opened and closed, and n2 acknowledges each message. The numbers let n2 notice a gap, after which
 * its copy would be wrong for good, and ask for the whole list again.
 *
 * <p>On the wire: {@code C} where the core's messages have their version, the kind (1 byte), the
 * stream (4), the number (4), and the sections.
 *
 * @param kind a receiver ignores a kind that it does not know
 * @param stream rises each time that the sender begins again with its whole list
 * @param number counts from 0 in each stream; a reply repeats it
 */
public record ListMessage(int kind, int stream, int number, List<Section> sections) {
  /** Changes, of which more follow. */
  static final int PART = 1;

  /** The changes that make the copy complete. */
  static final int LAST = 2;

  static final int ACK = 3;

  /** An acknowledgement from a receiver that had no room for some flows of the stream. */
  static final int FULL = 4;

  /** The receiver lacks the beginning of the stream. */
  static final int UNKNOWN = 5;

  /** Four datagrams, a small part of the socket buffer that the heartbeats share. */
  static final int BYTES_MAX = 4_700;

  static final int HEADER_BYTES = 10;
  static final int SECTION_HEADER_BYTES_MAX = 21;
  private static final byte MARK = 'C';

  /** On the wire: the IP's length (1 byte), the IP, and each list behind its count (2). */
  public record Section(ServiceIp ip, List<byte[]> opened, List<byte[]> closed) {}

  /** Whether the payload is meant for the replication, well-formed or not. */
  public static boolean isOne(byte[] payload) {
    return payload.length > 0 && payload[0] == MARK;
  }

  /** Returns null if the payload is malformed. */
  static @Nullable ListMessage parse(byte[] payload) {
    if (!isOne(payload) || payload.length < HEADER_BYTES || payload.length > BYTES_MAX) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(payload).position(HEADER_BYTES);
    List<Section> sections = new ArrayList<>();
    try {
      while (in.hasRemaining()) {
        int length = in.get();
        ServiceIp ip = length == 4 || length == 16 ? ServiceIp.ofBytes(read(in, length)) : null;
        if (ip == null || ip.isIpv6() != (length == 16)) {
          return null;
        }
        sections.add(new Section(ip, flows(in, ip), flows(in, ip)));
      }
    } catch (BufferUnderflowException _) {
      return null;
    }
    return new ListMessage(payload[1], in.getInt(2), in.getInt(6), sections);
  }

  private static List<byte[]> flows(ByteBuffer in, ServiceIp ip) {
    List<byte[]> flows = new ArrayList<>();
    for (int left = in.getChar(); left > 0; left--) {
      flows.add(read(in, FlowTable.width(ip)));
    }
    return flows;
  }

  private static byte[] read(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(sections.isEmpty() ? HEADER_BYTES : BYTES_MAX);
    out.put(MARK).put((byte) kind).putInt(stream).putInt(number);
    for (Section section : sections) {
      byte[] address = section.ip.address().getAddress();
      out.put((byte) address.length).put(address);
      for (List<byte[]> flows : List.of(section.opened, section.closed)) {
        out.putChar((char) flows.size());
        flows.forEach(out::put);
      }
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  ListMessage reply(int answer) {
    return new ListMessage(answer, stream, number, List.of());
  }
}
