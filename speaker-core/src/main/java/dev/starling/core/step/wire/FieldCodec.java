package dev.starling.core.step.wire;

import dev.starling.core.PeerMessage;
import dev.starling.election.ServiceIp;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The field types of a {@link PeerMessage.Extended}, and the encodings that its fields share. */
public final class FieldCodec {
  /** The field with a member's link reports. A type is released, and never gets another meaning. */
  public static final int LINK_REPORTS = 1;

  /** The field with the service list of a member's settings file. */
  public static final int SERVICE_LIST = 2;

  /** The field with a member's health, preference and failback state. */
  public static final int STANDING = 3;

  /** The field with a member's MED level and healthy routes. */
  public static final int ROUTES = 4;

  /** The field with a member's restart grace, and the graces of peers that it honours. */
  public static final int RESTART = 5;

  /** The field with a member's stall grace. */
  public static final int STALL = 6;

  /** The field with a member's loss of the plan source, and the peers that it finds stale. */
  public static final int SOURCE = 8;

  /** The field with the IPs whose connections a member may have. */
  public static final int CONNECTIONS = 9;

  /** The field that decides between two members that hold one IP. */
  public static final int SENIORITY = 10;

  /** The field with a member's health challenges, and its answers to those of its peers. */
  public static final int HEALTH_CHALLENGES = 11;

  /** The field with a member's failback delays, and the failures that it has counted for peers. */
  public static final int DAMPING = 12;

  /** The field of a member that was just cut off, and so does not know which nodes have failed. */
  public static final int CUT_OFF = 13;

  /** The field with the token of a member's path probes, and the IPs that it drains. */
  public static final int PATHS = 16;

  // Types 17 and 20 belong to optional features, which declare them in their own packages.

  /** The field with the absent speakers whose nodes have failed a member's service probes. */
  public static final int NOT_SERVING = 25;

  /** The field of a member that only votes. Its presence is all that it says. */
  public static final int VOTE_ONLY = 28;

  /** The field with the IPs that the peers must wait for if a member falls silent. */
  public static final int HELD_IPS = 30;

  /** The field with a member's roles, terms and votes for the services that have a primary. */
  public static final int PRIMARIES = 31;

  /** The field of a member with short timers, with the early claims that it has given back. */
  public static final int EARLY_CLAIMS = 32;

  /** The field with the services that the operator has moved. */
  public static final int MOVES = 33;

  private FieldCodec() {}

  /** Returns the bytes that were written to the buffer. */
  public static List<Byte> written(ByteBuffer out) {
    out.flip();
    return Stream.generate(out::get).limit(out.remaining()).toList();
  }

  /**
   * Reads a field, or returns null if it is malformed. The reader signals that by {@link
   * BufferUnderflowException} or {@link IllegalArgumentException}. Later builds may append bytes.
   */
  public static <T> @Nullable T read(List<Byte> field, Function<ByteBuffer, T> reader) {
    ByteBuffer in = ByteBuffer.allocate(field.size());
    field.forEach(in::put);
    try {
      return reader.apply(in.flip());
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return null;
    }
  }

  /** Writes a length byte and up to 255 bytes. */
  public static void putBytes(ByteBuffer out, byte[] bytes) {
    out.put((byte) bytes.length).put(bytes);
  }

  /** Reads what {@link #putBytes} wrote. */
  public static byte[] getBytes(ByteBuffer in) {
    byte[] bytes = new byte[Byte.toUnsignedInt(in.get())];
    in.get(bytes);
    return bytes;
  }

  public static void putIp(ByteBuffer out, ServiceIp ip) {
    putBytes(out, ip.address().getAddress());
  }

  public static ServiceIp getIp(ByteBuffer in) {
    return ip(getBytes(in));
  }

  /** Returns the IP of these bytes, or signals a malformed field. */
  public static ServiceIp ip(byte[] bytes) {
    try {
      return new ServiceIp(InetAddress.getByAddress(bytes));
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("an address has 4 or 16 bytes", e);
    }
  }
}
