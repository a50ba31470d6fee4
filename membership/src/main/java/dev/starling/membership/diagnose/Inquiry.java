package dev.starling.membership.diagnose;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * A diagnostic datagram for a peer that is absent, silent or misnamed. It is sealed like any other.
 * The bytes are two of 0xff, flags (1), port (2), and both names in UTF-8, each after its length
 * (1). No datagram of JGroups starts with those two. Further flags and bytes are ignored.
 *
 * @param reply whether it is a reply; otherwise it requests one
 * @param silent whether the sender has recently received nothing from the receiver's cluster port
 * @param nameTaken whether the receiver uses a name that the sender lists for another host
 * @param port the sender's cluster port
 * @param sender the sender's node name
 * @param receiver the name that the sender's list has for the receiver's address
 */
public record Inquiry(
    boolean reply, boolean silent, boolean nameTaken, int port, String sender, String receiver) {
  private static final byte MARK = (byte) 0xff;
  private static final int REPLY = 1;
  private static final int SILENT = 2;
  private static final int NAME_TAKEN = 4;
  private static final int FIXED_BYTES = 5;

  /** A node name has at most 253 characters of ASCII. */
  private static final int NAME_BYTES_MAX = 255;

  /** Whether an opened datagram is an inquiry, valid or not, and so is not for JGroups. */
  public static boolean isMarked(byte[] data) {
    return data.length >= 2 && data[0] == MARK && data[1] == MARK;
  }

  /** Returns the inquiry in {@code data}, or nothing if it is none or is cut short. */
  public static Optional<Inquiry> decode(byte[] data) {
    if (!isMarked(data) || data.length < FIXED_BYTES) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(data).position(2);
    int flags = in.get();
    int port = Short.toUnsignedInt(in.getShort());
    Optional<String> sender = name(in);
    Optional<String> receiver = sender.flatMap(_ -> name(in));
    return receiver.map(
        name ->
            new Inquiry(
                (flags & REPLY) != 0,
                (flags & SILENT) != 0,
                (flags & NAME_TAKEN) != 0,
                port,
                sender.orElseThrow(),
                name));
  }

  /** Returns the bytes to seal. */
  public byte[] encode() {
    byte[] from = bytes(sender);
    byte[] to = bytes(receiver);
    int flags = (reply ? REPLY : 0) | (silent ? SILENT : 0) | (nameTaken ? NAME_TAKEN : 0);
    return ByteBuffer.allocate(FIXED_BYTES + 2 + from.length + to.length)
        .put(new byte[] {MARK, MARK, (byte) flags})
        .putShort((short) port)
        .put((byte) from.length)
        .put(from)
        .put((byte) to.length)
        .put(to)
        .array();
  }

  Inquiry asReply() {
    return new Inquiry(true, silent, nameTaken, port, sender, receiver);
  }

  private static byte[] bytes(String name) {
    byte[] all = name.getBytes(UTF_8);
    return Arrays.copyOf(all, Math.min(all.length, NAME_BYTES_MAX));
  }

  private static Optional<String> name(ByteBuffer in) {
    int length = in.hasRemaining() ? Byte.toUnsignedInt(in.get()) : -1;
    if (length < 0 || length > in.remaining()) {
      return Optional.empty();
    }
    byte[] name = new byte[length];
    in.get(name);
    return Optional.of(new String(name, UTF_8));
  }
}
