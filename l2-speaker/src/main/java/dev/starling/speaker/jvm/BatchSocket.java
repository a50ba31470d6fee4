package dev.starling.speaker.jvm;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import dev.starling.arpndp.libc.Libc;
import dev.starling.membership.jgroups.HeartbeatSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * Shares the cluster port with JGroups' socket, and reads and sends in batches. JGroups binds the
 * port without {@code SO_REUSEPORT} and gets that option only here, so a second speaker still finds
 * the port in use.
 */
public final class BatchSocket implements HeartbeatSocket {
  private static final int SOCK_DGRAM_NONBLOCK = 2 | 0x800;
  private static final int SO_RCVBUF = 8;
  private static final int SO_REUSEPORT = 15;
  private static final int SO_TIMESTAMPNS = 35;
  private static final int SO_ATTACH_REUSEPORT_CBPF = 51;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPV6_V6ONLY = 26;
  private static final int BUFFER_BYTES = 65_536;
  private static final long SECOND_NANOS = 1_000_000_000L;

  /** The datagrams of one system call, and the calls of one {@link #read}. */
  private static final int SLOTS = 8;

  private static final int CALLS_MAX = 6;

  /** The slots for sending follow those for reading: one for each possible observer. */
  private static final int ALL_SLOTS = SLOTS + 16;

  /** The offsets in a {@code struct mmsghdr}. The memory begins with one for each slot. */
  private static final int NAME_LENGTH = 8;

  private static final int VECTOR = 16;
  private static final int VECTOR_LENGTH = 24;
  private static final int CONTROL = 32;
  private static final int CONTROL_LENGTH = 40;
  private static final int LENGTH = 56;
  private static final int HEADER_BYTES = 64;

  /** The offsets in a slot, which begins with its {@code struct iovec}. */
  private static final int SLOT_NAME = 16;

  private static final int SLOT_CONTROL = 48;
  private static final int SLOT_STAMP = 64;
  private static final int SLOT_DATA = 80;
  private static final int SLOT_BYTES = SLOT_DATA + BYTES_MAX;

  private final ByteBuffer memory =
      ByteBuffer.allocateDirect(slot(ALL_SLOTS)).order(ByteOrder.nativeOrder());
  private final long address = Pointer.nativeValue(Native.getDirectBufferPointer(memory));
  private final byte[] datagram = new byte[BYTES_MAX];
  private final ArrivalClock clock = new ArrivalClock();
  private final int socket;
  private final RefusalWatch refusals;

  /** Where the IP address ends in a socket address. */
  private final int ipEnd;

  private final int ipBytes;
  private int queueEnd = SLOTS;

  private BatchSocket(int socket, RefusalWatch refusals) {
    this.socket = socket;
    this.refusals = refusals;
    byte[] own = SocketCalls.nameOf(socket);
    ipEnd = SocketCalls.familyOf(own) == SocketCalls.AF_INET ? 8 : 24;
    ipBytes = SocketCalls.parse(own).getAddress().getAddress().length;
    for (int i = 0; i < ALL_SLOTS; i++) {
      int header = i * HEADER_BYTES;
      long slot = address + slot(i);
      memory
          .putLong(header, slot + SLOT_NAME)
          .putInt(header + NAME_LENGTH, SocketCalls.SOCKADDR_BYTES);
      memory.putLong(header + VECTOR, slot).putLong(header + VECTOR_LENGTH, 1);
      memory.putLong(header + CONTROL, slot + SLOT_CONTROL);
      memory.putLong(header + CONTROL_LENGTH, i < SLOTS ? SLOT_DATA - SLOT_CONTROL : 0);
      // A peer has the family, the scope and the IPv4 prefix of this address.
      memory.put(slot(i) + SLOT_NAME, own);
      memory.putLong(slot(i), slot + SLOT_DATA).putLong(slot(i) + Long.BYTES, BYTES_MAX);
    }
  }

  private static int slot(int index) {
    return ALL_SLOTS * HEADER_BYTES + index * SLOT_BYTES;
  }

  /** Joins this process's UDP socket at {@code local}; see {@link HeartbeatSocket.Opener}. */
  public static HeartbeatSocket open(InetSocketAddress local, Consumer<InetAddress> refused)
      throws IOException {
    try {
      if (!Platform.isLinux() || Native.LONG_SIZE != Long.BYTES) {
        throw new IOException("this is no 64-bit Linux");
      }
      var refusals = new RefusalWatch(local, refused);
      try {
        return new BatchSocket(join(SocketCalls.find(local)), refusals);
      } catch (IOException e) {
        refusals.close();
        throw e;
      }
    } catch (LinkageError e) {
      throw new IOException("JNA cannot be loaded: " + e, e);
    }
  }

  private static int join(int first) throws IOException {
    SocketCalls.set(first, SO_REUSEPORT, 1);
    byte[] name = SocketCalls.nameOf(first);
    int family = SocketCalls.familyOf(name);
    int socket = Libc.socket(family, SOCK_DGRAM_NONBLOCK | SocketCalls.SOCK_CLOEXEC, 0);
    SocketCalls.check("socket", socket);
    int[][] steering = {
      {0x30, 0, 0, 0}, // A = first byte of the payload
      {0x15, 0, 1, MARK},
      {0x06, 0, 0, 1}, // the second socket
      {0x06, 0, 0, 0} // the first
    };
    try {
      if (family == SocketCalls.AF_INET6) {
        // As Java does, whatever net.ipv6.bindv6only says.
        SocketCalls.set(socket, IPPROTO_IPV6, IPV6_V6ONLY, 0);
      }
      SocketCalls.set(socket, SO_REUSEPORT, 1);
      SocketCalls.set(socket, SO_TIMESTAMPNS, 1);
      SocketCalls.set(socket, SO_RCVBUF, BUFFER_BYTES);
      SocketCalls.check("bind", Libc.bind(socket, name, name.length));
      // This fails unless the kernel has put both sockets into one group.
      SocketCalls.attach(first, SO_ATTACH_REUSEPORT_CBPF, steering);
    } catch (IOException e) {
      Libc.close(socket);
      throw e;
    }
    // See PortDescriptor: the port is open until both sockets are closed.
    int high = SocketCalls.fcntl(socket, SocketCalls.F_DUPFD_CLOEXEC, PortDescriptor.NUMBER - 1);
    if (high < 0) {
      return socket;
    }
    Libc.close(socket);
    return high;
  }

  @Override
  public void read(Reader reader) {
    for (int call = 0; call < CALLS_MAX; call++) {
      int count = SocketCalls.recvmmsg(socket, address, SLOTS, 0, 0);
      Instant wall = Instant.now();
      clock.read(wall.getEpochSecond() * SECOND_NANOS + wall.getNano(), System.nanoTime());
      for (int i = 0; i < count; i++) {
        int length = memory.getInt(i * HEADER_BYTES + LENGTH);
        memory.get(slot(i) + SLOT_DATA, datagram, 0, length);
        reader.accept(
            SocketCalls.parse(memory, slot(i) + SLOT_NAME), datagram, length, arrivalNanos(i));
      }
      if (count < SLOTS) {
        clock.emptied();
        return;
      }
    }
  }

  private long arrivalNanos(int index) {
    if (memory.getLong(index * HEADER_BYTES + CONTROL_LENGTH) != SLOT_DATA - SLOT_CONTROL) {
      return System.nanoTime();
    }
    int stamp = slot(index) + SLOT_STAMP;
    return clock.arrivalNanos(
        memory.getLong(stamp) * SECOND_NANOS + memory.getLong(stamp + Long.BYTES));
  }

  @Override
  public boolean queue(InetAddress host, int port, byte[] frame) {
    byte[] ip = host.getAddress();
    if (queueEnd == ALL_SLOTS || frame.length >= BYTES_MAX || ip.length != ipBytes) {
      return false;
    }
    int slot = slot(queueEnd++);
    int name = slot + SLOT_NAME;
    memory.put(name + 2, (byte) (port >> Byte.SIZE)).put(name + 3, (byte) port);
    memory.put(name + ipEnd - ipBytes, ip).putLong(slot + Long.BYTES, 1L + frame.length);
    memory.put(slot + SLOT_DATA, MARK).put(slot + SLOT_DATA + 1, frame);
    return true;
  }

  @Override
  public int flush() {
    int refused = 0;
    for (int next = SLOTS; next < queueEnd; ) {
      // The call ends at the first datagram that fails.
      int sent =
          SocketCalls.sendmmsg(socket, address + (long) next * HEADER_BYTES, queueEnd - next, 0);
      refused += sent > 0 ? 0 : 1;
      next += Math.max(1, sent);
    }
    queueEnd = SLOTS;
    return refused;
  }

  @Override
  public void close() {
    refusals.close();
    Libc.close(socket);
  }
}
