package dev.starling.chaos.balance;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.starling.chaos.netns.LabException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * One IPv4 UDP flow that sends many small datagrams in each system call, so that the sender's own
 * cost hides little of the path's. Java's sockets lack the option UDP_SEGMENT for that.
 */
@SuppressWarnings("restricted")
final class UdpBursts implements AutoCloseable {
  static final int DATAGRAMS = 64;

  private static final int DATAGRAM_BYTES = 64;
  private static final short AF_INET = 2;
  private static final int SOCK_DGRAM = 2;
  private static final int SOL_UDP = 17;
  private static final int UDP_SEGMENT = 103;
  private static final int SOCKADDR_BYTES = 16;

  private static final MethodHandle SOCKET =
      function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
  private static final MethodHandle SETSOCKOPT =
      function("setsockopt", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle CONNECT =
      function("connect", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle WRITE =
      function("write", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle CLOSE = function("close", JAVA_INT, JAVA_INT);

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment burst = arena.allocate(DATAGRAMS * DATAGRAM_BYTES);
  private final int socket;

  /** Opens the flow in the calling thread's namespace. */
  UdpBursts(String ip, int port) {
    ByteBuffer address = ByteBuffer.allocate(SOCKADDR_BYTES);
    address.order(ByteOrder.nativeOrder()).putShort(AF_INET);
    address.order(ByteOrder.BIG_ENDIAN).putShort((short) port);
    address.put(Inet4Address.ofLiteral(ip).getAddress());
    socket = call("socket", SOCKET, AF_INET, SOCK_DGRAM, 0);
    MemorySegment size = arena.allocateFrom(JAVA_INT, DATAGRAM_BYTES);
    call("setsockopt", SETSOCKOPT, socket, SOL_UDP, UDP_SEGMENT, size, Integer.BYTES);
    call(
        "connect", CONNECT, socket, arena.allocateFrom(JAVA_BYTE, address.array()), SOCKADDR_BYTES);
  }

  /** Sends {@link #DATAGRAMS} datagrams. */
  void send() {
    call("write", WRITE, socket, burst, burst.byteSize());
  }

  @Override
  public void close() {
    call("close", CLOSE, socket);
  }

  private static int call(String name, MethodHandle function, Object... arguments) {
    int result;
    try {
      result = ((Number) function.invokeWithArguments(arguments)).intValue();
    } catch (Throwable e) {
      throw new LabException("cannot call " + name + "(2)", e);
    }
    if (result < 0) {
      throw new LabException(name + "(2) failed on a UDP socket");
    }
    return result;
  }

  private static MethodHandle function(
      String name, MemoryLayout result, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
  }
}
