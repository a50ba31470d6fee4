package dev.starling.arpndp.link;

import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.arpndp.netlink.NetlinkSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Detects changes to the host's IP addresses through a netlink subscription. A check costs one
 * system call, whereas the JDK lists every interface. Needs no capability. Only {@link #wake} is
 * thread-safe.
 *
 * <p>The speaker's periodic renewal of its own addresses does not count as a change.
 */
public final class AddressEvents implements AutoCloseable {
  private static final int RTMGRP_LINK = 0x1;
  private static final int RTMGRP_IPV4_AND_IPV6_IFADDR = 0x10 | 0x100;
  private static final int RTMGRP_IPV4_AND_IPV6_RULE = 0x80 | 0x4_0000;

  /** The routes and the link settings of both families, and the next hops. */
  private static final int RTMGRP_ROUTING = 0x40 | 0x400 | 0x80_0000 | 0x100_0000 | 0x8000_0000;

  private static final int NLMSG_NOOP = 1;

  /** Messages that one call reads; the next call takes the rest. */
  private static final int MESSAGES_MAX = 256;

  /** Fits an address notification. A longer message counts as a change. */
  private static final int MESSAGE_BYTES = 256;

  private record Place(InetAddress ip, int prefixLength, int device) {}

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(MESSAGE_BYTES);

  /** Managed addresses seen since the last event of another kind; a repeat is a renewal. */
  private final Set<Place> reported = new HashSet<>();

  private final @Nullable NetlinkSocket socket;
  private boolean closed;

  /** Without a socket, no change is reported. */
  AddressEvents(@Nullable NetlinkSocket socket) {
    this.socket = socket;
  }

  /** Returns a subscription that also reports each new or changed link. */
  public static AddressEvents withLinks() {
    return new AddressEvents(subscribe(RTMGRP_IPV4_AND_IPV6_IFADDR | RTMGRP_LINK));
  }

  /** Returns a subscription that also reports changes of links and of routing rules. */
  public static AddressEvents withLinksAndRules() {
    return new AddressEvents(
        subscribe(RTMGRP_IPV4_AND_IPV6_IFADDR | RTMGRP_LINK | RTMGRP_IPV4_AND_IPV6_RULE));
  }

  /** Returns a subscription to the changes of routes, rules and settings such as forwarding. */
  public static AddressEvents ofRouting() {
    return new AddressEvents(subscribe(RTMGRP_ROUTING | RTMGRP_IPV4_AND_IPV6_RULE));
  }

  private static @Nullable NetlinkSocket subscribe(int groups) {
    try {
      return NetlinkSocket.route(groups);
    } catch (NetlinkException e) {
      // The callers also read the state periodically.
      return null;
    }
  }

  /** Whether an address was added, removed or changed since the last call. */
  public boolean poll() {
    boolean changed = false;
    try {
      for (int messages = 0; socket != null && messages < MESSAGES_MAX; messages++) {
        int length = socket.receive(buffer);
        if (length < 0) {
          break;
        }
        changed |= recordMessage(length);
      }
    } catch (IOException e) {
      // The socket buffer may have overflowed and dropped a notification.
      reported.clear();
      return true;
    }
    return changed;
  }

  /**
   * Records the message in the buffer, and returns whether it is more than the renewal of an
   * address.
   */
  private boolean recordMessage(int length) throws IOException {
    var message = new NetlinkReply(buffer);
    if (length <= MESSAGE_BYTES) {
      message.read(length);
    }
    if (message.addresses.size() != 1 || !message.addresses.getFirst().managed()) {
      reported.clear();
      return true;
    }
    HostNetwork.Address address = message.addresses.getFirst();
    return reported.add(new Place(address.ip(), address.prefixLength(), address.device()));
  }

  /** Whether the kernel reports changes. */
  public boolean isSubscribed() {
    return socket != null;
  }

  /** Like {@link #poll}, but waits up to {@code limit}, and at least 1 ms, for a change. */
  boolean await(Duration limit) {
    if (socket == null) {
      LockSupport.parkNanos(this, limit.toNanos());
      return false;
    }
    long endNanos = System.nanoTime() + limit.toNanos();
    for (long millis = Math.max(1, limit.toMillis()); millis > 0; ) {
      if (socket.await((int) millis) && poll()) {
        return true;
      }
      millis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
    }
    return false;
  }

  /** Wakes {@link #await} from any thread, by making the kernel acknowledge an empty request. */
  synchronized void wake() {
    if (socket == null || closed) {
      return;
    }
    try {
      socket.send(
          new NetlinkRequestWriter()
              .message(NLMSG_NOOP, NetlinkRequestWriter.ACK, NetlinkRequestWriter.struct(0)));
    } catch (NetlinkException _) {
      // The wait still ends at its timeout.
    }
  }

  @Override
  public synchronized void close() {
    if (socket != null && !closed) {
      closed = true;
      socket.close();
    }
  }
}
