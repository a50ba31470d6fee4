package dev.starling.membership.jgroups;

import dev.starling.membership.MemberId;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.jgroups.EmptyMessage;
import org.jgroups.Header;
import org.jgroups.Message;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that JGroups puts around a {@link SignalHeader}, so that a heartbeat needs no message
 * object. They are copied from a message that JGroups has serialized, and only the peer's address
 * differs between datagrams. Immutable.
 */
final class SignalEnvelope {
  private static final int ADDRESS_BYTES = 2 * Long.BYTES;

  /** Templates of a message from this member and of one to it, each with a header of one byte. */
  private final byte[] outbound;

  private final byte[] inbound;
  private final int destinationAt;
  private final int sourceAt;
  private final int headerAt;
  private final int trailerBytes;

  record Received(MemberId from, SignalHeader header) {}

  /** Builds the templates. {@code cluster} is the transport's header with the cluster's name. */
  SignalEnvelope(MemberId self, Header cluster) {
    MemberId other = new MemberId(~self.node(), ~self.incarnation());
    SignalHeader empty = SignalHeader.goodbye();
    byte[] loop = serialize(self, self, empty, cluster);
    outbound = serialize(self, other, empty, cluster);
    inbound = serialize(other, self, empty, cluster);
    destinationAt = Arrays.mismatch(loop, outbound);
    sourceAt = Arrays.mismatch(loop, inbound);
    headerAt = Arrays.mismatch(loop, serialize(self, self, SignalHeader.keysChanged(), cluster));
    trailerBytes = loop.length - headerAt - empty.serializedSize();
  }

  /** The message that carries a header through JGroups. */
  static Message message(MemberId to, SignalHeader header) {
    return new EmptyMessage(JGroupsAddresses.address(to))
        .putHeader(WireIds.DETECTOR, header)
        .setFlag(Message.Flag.OOB, Message.Flag.DONT_BUNDLE)
        .setFlag(Message.TransientFlag.DONT_LOOPBACK, Message.TransientFlag.DONT_BLOCK);
  }

  private static byte[] serialize(MemberId from, MemberId to, SignalHeader header, Header cluster) {
    Message message =
        message(to, header)
            .setSrc(JGroupsAddresses.address(from))
            .putHeader(WireIds.TRANSPORT, cluster);
    var out = new ByteArrayDataOutputStream();
    try {
      Util.writeMessage(message, out, false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    WireVersion.stamp(out.buffer(), 0);
    return Arrays.copyOf(out.buffer(), out.position());
  }

  /** Returns what JGroups would send for {@link #message}. */
  byte[] write(MemberId to, SignalHeader header) {
    var out = new ByteArrayDataOutputStream(headerAt + header.serializedSize() + trailerBytes);
    out.write(outbound, 0, destinationAt);
    out.writeLong(to.incarnation());
    out.writeLong(to.node());
    int next = destinationAt + ADDRESS_BYTES;
    out.write(outbound, next, headerAt - next);
    try {
      header.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    out.write(outbound, outbound.length - trailerBytes, trailerBytes);
    byte[] data = out.buffer();
    return data.length == out.position() ? data : Arrays.copyOf(data, out.position());
  }

  /** Returns the header of a message to this member, or null for anything else. */
  @Nullable Received read(byte[] data) {
    int trailerAt = data.length - trailerBytes;
    if (trailerAt <= headerAt
        || !matches(data, 0, sourceAt)
        || !matches(data, sourceAt + ADDRESS_BYTES, headerAt)
        || !Arrays.equals(
            data, trailerAt, data.length, inbound, inbound.length - trailerBytes, inbound.length)) {
      return null;
    }
    var in = new ByteArrayDataInputStream(data, sourceAt, trailerAt - sourceAt);
    try {
      long incarnation = in.readLong();
      MemberId from = new MemberId(in.readLong(), incarnation);
      in.position(headerAt);
      SignalHeader header = new SignalHeader();
      header.readFrom(in);
      return in.position() == trailerAt ? new Received(from, header) : null;
    } catch (IOException _) {
      return null;
    }
  }

  private boolean matches(byte[] data, int from, int to) {
    return Arrays.equals(data, from, to, inbound, from, to);
  }
}
