package dev.starling.arpndp.link;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import dev.starling.arpndp.libc.Libc;
import dev.starling.arpndp.netlink.NetlinkSocket;
import dev.starling.arpndp.wire.MacAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A raw IP, packet or TCP socket that never blocks. For one thread. */
public final class RawSocket implements AutoCloseable {
  public static final int SOL_SOCKET = 1;
  public static final short AF_PACKET = 17;

  private static final int NONBLOCK_CLOEXEC = 0x800 | 0x80000;
  private static final int SO_SNDBUF = 7;
  private static final int SO_RCVBUF = 8;
  private static final int SO_LINGER = 13;
  private static final int SO_ATTACH_FILTER = 26;
  private static final int SO_SNDBUFFORCE = 32;
  private static final int SO_RCVBUFFORCE = 33;

  private final int descriptor;

  public RawSocket(int family, int type, int protocol) throws IOException {
    try {
      descriptor = Libc.socket(family, type | NONBLOCK_CLOEXEC, protocol);
    } catch (LinkageError e) {
      throw new IOException("JNA cannot be loaded: " + e, e);
    }
    check(descriptor);
  }

  public static ByteBuffer struct(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
  }

  /** Returns the address of a packet socket, a {@code sockaddr_ll}. */
  public static byte[] linkAddress(int protocol, int link, long mac) {
    byte[] address = new byte[20];
    ByteBuffer out = ByteBuffer.wrap(address).order(ByteOrder.nativeOrder());
    out.putShort(AF_PACKET).order(ByteOrder.BIG_ENDIAN);
    out.putChar((char) protocol).put(11, (byte) MacAddress.LENGTH).putLong(12, mac << 16);
    out.order(ByteOrder.nativeOrder()).putInt(link);
    return address;
  }

  /** Encodes classic BPF: each line has the opcode, the two jumps and the operand. */
  public static byte[] program(int[][] lines) {
    ByteBuffer code = ByteBuffer.allocate(8 * lines.length).order(ByteOrder.nativeOrder());
    for (int[] line : lines) {
      code.putShort((short) line[0]).put((byte) line[1]).put((byte) line[2]).putInt(line[3]);
    }
    return code.array();
  }

  /** Sets an optional socket option, and ignores a failure. */
  public void prefer(int level, int name, int value) {
    Libc.setsockopt(descriptor, level, name, struct(4).putInt(value).array(), 4);
  }

  /** Sets the receive buffer. An unprivileged container gets at most {@code rmem_max}. */
  public void growReceiveBuffer(int bytes) {
    prefer(SOL_SOCKET, SO_RCVBUF, bytes);
    prefer(SOL_SOCKET, SO_RCVBUFFORCE, bytes);
  }

  /** Sets the send buffer. An unprivileged container gets at most {@code wmem_max}. */
  public void growSendBuffer(int bytes) {
    prefer(SOL_SOCKET, SO_SNDBUF, bytes);
    prefer(SOL_SOCKET, SO_SNDBUFFORCE, bytes);
  }

  public int[] option(int level, int name, int count) throws IOException {
    int[] values = new int[count];
    check(Libc.getsockopt(descriptor, level, name, values, new int[] {4 * count}));
    return values;
  }

  /** Attaches a classic BPF program. */
  public void filter(byte[] program) throws IOException {
    filter(descriptor, program);
  }

  /** Attaches a classic BPF program to any socket, in place of its last one. */
  public static void filter(int descriptor, byte[] program) throws IOException {
    int headerBytes = 2 * Native.POINTER_SIZE;
    try (Memory memory = new Memory((long) headerBytes + program.length)) {
      memory.setShort(0, (short) (program.length / 8));
      memory.setPointer(Native.POINTER_SIZE, memory.share(headerBytes));
      memory.write(headerBytes, program, 0, program.length);
      byte[] header = memory.getByteArray(0, headerBytes);
      check(Libc.setsockopt(descriptor, SOL_SOCKET, SO_ATTACH_FILTER, header, headerBytes));
    }
  }

  public void bind(byte[] address) throws IOException {
    check(Libc.bind(descriptor, address, address.length));
  }

  /** Begins or polls a connection, and returns the error number, or 0 once it is open. */
  public int connect(byte[] address) {
    return Libc.connect(descriptor, address, address.length) == 0 ? 0 : Native.getLastError();
  }

  /** Has {@link #close} send a RST. */
  public void resetAtClose() throws IOException {
    check(Libc.setsockopt(descriptor, SOL_SOCKET, SO_LINGER, struct(8).putInt(1).array(), 8));
  }

  public void listen() throws IOException {
    check(Libc.listen(descriptor, 0));
  }

  public void send(byte[] packet, byte[] to) throws IOException {
    check(Libc.sendto(descriptor, packet, packet.length, 0, to, to.length));
  }

  /** Returns the packet's length, or -1 if none waits. */
  public int receive(byte[] into) {
    return Libc.recv(descriptor, into, into.length, 0);
  }

  /** As {@link #receive(byte[])}, and writes the sender's socket address into {@code from}. */
  public int receive(byte[] into, byte[] from) {
    return Libc.recvfrom(descriptor, into, into.length, 0, from, new int[] {from.length});
  }

  private static void check(int result) throws IOException {
    if (result < 0) {
      throw NetlinkSocket.failure(Native.getLastError());
    }
  }

  @Override
  public void close() {
    Libc.close(descriptor);
  }
}
