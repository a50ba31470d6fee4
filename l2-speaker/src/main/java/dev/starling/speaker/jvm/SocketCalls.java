package dev.starling.speaker.jvm;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import dev.starling.arpndp.libc.Libc;
import dev.starling.arpndp.link.RawSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;

/** Calls and helpers for the gossip port's sockets, beyond {@link Libc}. For 64-bit Linux. */
final class SocketCalls {
  static final int AF_INET = 2;
  static final int AF_INET6 = 10;
  static final int SOCK_CLOEXEC = 0x80000;
  static final int F_DUPFD_CLOEXEC = 1030;
  static final int IPPROTO_UDP = 17;
  static final int SOCKADDR_BYTES = 28;

  private static final int SOL_SOCKET = 1;
  private static final int SO_PROTOCOL = 38;

  static {
    Native.register(SocketCalls.class, Platform.C_LIBRARY_NAME);
  }

  private SocketCalls() {}

  static native int getsockname(int socket, byte[] address, int[] length);

  /** Pointers are passed as numbers, because JNA copies an array for each call. */
  static native int recvmmsg(int socket, long messages, int count, int flags, long timeout);

  static native int sendmmsg(int socket, long messages, int count, int flags);

  static native long recvfrom(
      int socket, byte[] data, long length, int flags, byte[] source, int[] sourceLength);

  static native int fcntl(int descriptor, int command, int argument);

  static native int shutdown(int socket, int how);

  /** Returns the lowest descriptor of a UDP socket at {@code local}, or -1. Java hides it. */
  static int find(InetSocketAddress local) {
    return IntStream.range(0, PortDescriptor.NUMBER)
        .filter(it -> isUdp(it) && local.equals(parse(nameOf(it))))
        .findFirst()
        .orElse(-1);
  }

  private static boolean isUdp(int descriptor) {
    int[] protocol = {0};
    Libc.getsockopt(descriptor, SOL_SOCKET, SO_PROTOCOL, protocol, new int[] {Integer.BYTES});
    return protocol[0] == IPPROTO_UDP;
  }

  static byte[] nameOf(int socket) {
    byte[] name = new byte[SOCKADDR_BYTES];
    getsockname(socket, name, new int[] {name.length});
    return name;
  }

  static int familyOf(byte[] name) {
    return wrap(name).getShort();
  }

  private static ByteBuffer wrap(byte[] struct) {
    return ByteBuffer.wrap(struct).order(ByteOrder.nativeOrder());
  }

  static InetSocketAddress parse(byte[] name) {
    return parse(wrap(name), 0);
  }

  /** Reads a {@code sockaddr_in} or {@code sockaddr_in6}. An IPv4-mapped address becomes IPv4. */
  static InetSocketAddress parse(ByteBuffer memory, int at) {
    boolean ipv4 = memory.getShort(at) == AF_INET;
    byte[] ip = new byte[ipv4 ? 4 : 16];
    memory.get(at + (ipv4 ? 4 : 8), ip);
    int port = (memory.get(at + 2) & 0xff) << Byte.SIZE | (memory.get(at + 3) & 0xff);
    try {
      return new InetSocketAddress(InetAddress.getByAddress(ip), port);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an address has 4 or 16 bytes", e);
    }
  }

  static void set(int socket, int option, int value) throws IOException {
    set(socket, SOL_SOCKET, option, value);
  }

  static void set(int socket, int level, int option, int value) throws IOException {
    byte[] bytes = RawSocket.struct(Integer.BYTES).putInt(value).array();
    check("setsockopt " + option, Libc.setsockopt(socket, level, option, bytes, bytes.length));
  }

  /** Sets an option whose value is a classic BPF program. */
  static void attach(int socket, int option, int[][] lines) throws IOException {
    byte[] program = RawSocket.program(lines);
    try (Memory memory = new Memory(program.length)) {
      memory.write(0, program, 0, program.length);
      byte[] bytes = new byte[2 * Long.BYTES];
      wrap(bytes).putShort((short) lines.length).putLong(Long.BYTES, Pointer.nativeValue(memory));
      check(
          "setsockopt " + option, Libc.setsockopt(socket, SOL_SOCKET, option, bytes, bytes.length));
    }
  }

  static void check(String call, int result) throws IOException {
    if (result < 0) {
      throw new IOException(call + ": error " + Native.getLastError());
    }
  }
}
