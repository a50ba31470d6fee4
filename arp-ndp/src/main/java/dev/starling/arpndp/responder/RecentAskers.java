package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.arpndp.wire.Octets;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiConsumer;

/**
 * The machines that have sent a request on a link, or that the kernel has resolved there, as
 * candidates for a probe. Each MAC address maps to one slot, so a flood from one machine displaces
 * at most one other. The capture thread adds without a lock or an allocation. A slot that is read
 * meanwhile only wastes a probe.
 */
final class RecentAskers {
  /** A prime, so that every byte of a MAC address selects the slot. */
  static final int CAPACITY = 23;

  static final int PER_TURN = 4;

  private static final long IPV4_MAPPED = 0xffff_0000_0000L;

  private final AtomicLongArray macs = new AtomicLongArray(CAPACITY);
  private final AtomicLongArray highs = new AtomicLongArray(CAPACITY);
  private final AtomicLongArray lows = new AtomicLongArray(CAPACITY);
  private volatile int newest;
  private int next;

  void add(long mac, int ipv4) {
    add(mac, 0, IPV4_MAPPED | Integer.toUnsignedLong(ipv4));
  }

  void add(long mac, long high, long low) {
    newest = store(mac, high, low);
  }

  /** Adds a machine that may have left, so it does not displace the newest. */
  void addKnown(InetAddress address, MacAddress mac) {
    byte[] ip = address.getAddress();
    if (mac.value() % CAPACITY != newest || macs.get(newest) == 0) {
      boolean ipv4 = ip.length == 4;
      var _ =
          store(
              mac.value(),
              ipv4 ? 0 : Octets.i64(ip, 0),
              ipv4 ? IPV4_MAPPED | Integer.toUnsignedLong(Octets.i32(ip, 0)) : Octets.i64(ip, 8));
    }
  }

  private int store(long mac, long high, long low) {
    int slot = (int) (mac % CAPACITY);
    highs.set(slot, high);
    lows.set(slot, low);
    macs.set(slot, mac);
    return slot;
  }

  /** Passes on the newest machine, and the next few in turn. For one thread. */
  void nextTurn(BiConsumer<InetAddress, MacAddress> probe) {
    List<Integer> slots = new ArrayList<>(List.of(newest));
    for (int tried = 0; tried < CAPACITY && slots.size() < PER_TURN; tried++) {
      next = (next + 1) % CAPACITY;
      if (macs.get(next) != 0 && !slots.contains(next)) {
        slots.add(next);
      }
    }
    for (int slot : slots) {
      long mac = macs.get(slot);
      if (mac != 0) {
        probe.accept(address(highs.get(slot), lows.get(slot)), new MacAddress(mac));
      }
    }
  }

  private static InetAddress address(long high, long low) {
    if (high != 0 || low >>> 32 != IPV4_MAPPED >>> 32) {
      return IpAddresses.ipv6(high, low);
    }
    byte[] bytes = new byte[Long.BYTES];
    Octets.put64(bytes, 0, low);
    return IpAddresses.ipv4(bytes, 4);
  }
}
