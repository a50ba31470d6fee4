package dev.starling.speaker.report.overview.peers;

import dev.starling.status.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One message between the overviews of two members. On the wire: {@code R} where the core's
 * messages have their version, the kind (1 byte), a number (8 bytes), and text in UTF-8.
 *
 * @param kind a receiver ignores a kind that it does not know
 * @param number pairs a reply with its request
 */
record OverviewMessage(int kind, long number, String text) {
  /**
   * Asks for a report now, and for another after each change. The number is a time of the sender.
   */
  static final int WATCH = 1;

  /** A report in JSON. The number is that of the WATCH, or 0 after a change. */
  static final int REPORT = 2;

  /** The kind of a question, a space, and its argument. */
  static final int ASK = 3;

  /** The answer to an ASK; empty if there is none. */
  static final int ANSWER = 4;

  /** Failover records in JSON. */
  static final int FAILOVERS = 5;

  /** The list of a member's failover records, in JSON. */
  static final int INDEX = 6;

  private static final byte MARK = 'R';
  private static final int HEADER_BYTES = 10;

  /** Whether the payload is meant for the overview, well-formed or not. */
  static boolean isOne(byte[] payload) {
    return payload.length > 0 && payload[0] == MARK;
  }

  /** Returns null if the payload is no such message. */
  static @Nullable OverviewMessage parse(byte[] payload) {
    if (!isOne(payload) || payload.length < HEADER_BYTES) {
      return null;
    }
    return new OverviewMessage(
        Byte.toUnsignedInt(payload[1]),
        ByteBuffer.wrap(payload).getLong(2),
        new String(payload, HEADER_BYTES, payload.length - HEADER_BYTES, StandardCharsets.UTF_8));
  }

  byte[] encode() {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(HEADER_BYTES + body.length)
        .put(MARK)
        .put((byte) kind)
        .putLong(number)
        .put(body)
        .array();
  }

  /** Returns the text as a record, or null if it is not JSON. */
  <T extends Record> @Nullable T read(Class<T> type) {
    try {
      return Json.read(text.getBytes(StandardCharsets.UTF_8), type);
    } catch (IOException _) {
      return null;
    }
  }
}
