package dev.starling.arpndp.link;

import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Tells whether any IP address of the host has changed, by a netlink subscription. Asking costs one
 * system call, whereas the JDK lists every interface to find the addresses of one. The socket needs
 * no capability, and its messages are never parsed. For one thread.
 */
final class AddressEvents implements AutoCloseable {
  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW_NONBLOCK_CLOEXEC = 3 | 0x800 | 0x80000;
  private static final int NETLINK_ROUTE = 0;
  private static final int RTMGRP_IPV4_AND_IPV6_IFADDR = 0x10 | 0x100;
  private static final int SOCKADDR_NL_BYTES = 12;
  private static final int EAGAIN = 11;

  /** Messages that one call discards; the next call takes the rest. */
  private static final int MESSAGES_MAX = 256;

  private final byte[] discarded = new byte[1];
  private final NativeLong discardedLength = new NativeLong(discarded.length);
  private final int socket;

  /** JNA is loaded for pcap4j anyway; the JDK's own linker would cost some megabytes. */
  private static final class Libc {
    static {
      Native.register(Libc.class, Platform.C_LIBRARY_NAME);
    }

    static native int socket(int domain, int type, int protocol);

    static native int bind(int socket, byte[] address, int length);

    static native NativeLong recv(int socket, byte[] buffer, NativeLong length, int flags);

    static native int close(int socket);
  }

  /** Subscribes in the network namespace of this thread. If that fails, no change is reported. */
  AddressEvents() {
    socket = subscribe();
  }

  private static int subscribe() {
    try {
      int socket = Libc.socket(AF_NETLINK, SOCK_RAW_NONBLOCK_CLOEXEC, NETLINK_ROUTE);
      ByteBuffer address = ByteBuffer.allocate(SOCKADDR_NL_BYTES).order(ByteOrder.nativeOrder());
      address.putShort(0, (short) AF_NETLINK).putInt(8, RTMGRP_IPV4_AND_IPV6_IFADDR);
      if (socket >= 0 && Libc.bind(socket, address.array(), SOCKADDR_NL_BYTES) != 0) {
        Libc.close(socket);
        return -1;
      }
      return socket;
    } catch (LinkageError e) {
      // Without JNA no capture opens either, and that failure is reported.
      return -1;
    }
  }

  /** Whether an address was added, removed or renewed since the last call. */
  boolean poll() {
    int messages = 0;
    while (socket >= 0 && messages < MESSAGES_MAX) {
      if (Libc.recv(socket, discarded, discardedLength, 0).longValue() < 0) {
        // Any other error, such as an overflow, may have cost a message.
        return messages > 0 || Native.getLastError() != EAGAIN;
      }
      messages++;
    }
    return messages > 0;
  }

  @Override
  public void close() {
    if (socket >= 0) {
      Libc.close(socket);
    }
  }
}
