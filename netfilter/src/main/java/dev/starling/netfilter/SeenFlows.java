package dev.starling.netfilter;

import dev.starling.arpndp.netlink.NetlinkReplyReader;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.util.Arrays;

/** Remembers connections in eight bytes each, whatever their direction, to match two listings. */
final class SeenFlows {
  /** Further connections are listed twice. */
  private static final int FLOWS_MAX = 1 << 20;

  private static final long ODD = 0x9e37_79b9_7f4a_7c15L;

  private long[] hashes = new long[64];
  private int size;
  private boolean sorted;

  /** Adds the connection of a conntrack entry's attribute {@code tuple}. */
  void add(NetlinkReplyReader entry, int tuple, boolean ipv6) throws IOException {
    if (size == FLOWS_MAX) {
      return;
    }
    Conntrack.Connection it = Conntrack.connection(entry, tuple, ipv6, Conntrack.State.NONE);
    hashes = size == hashes.length ? Arrays.copyOf(hashes, 2 * size) : hashes;
    hashes[size++] = hash(it.client(), it.clientPort()) + hash(it.service(), it.servicePort());
    sorted = false;
  }

  boolean contains(TcpSockets.Socket it) {
    if (!sorted) {
      Arrays.sort(hashes, 0, size);
      sorted = true;
    }
    long hash = hash(it.local(), it.localPort()) + hash(it.remote(), it.remotePort());
    return Arrays.binarySearch(hashes, 0, size, hash) >= 0;
  }

  private static long hash(ServiceIp ip, int port) {
    long hash = (port + 1) * ODD;
    for (byte each : ip.address().getAddress()) {
      hash = (hash ^ (hash >>> 29) ^ (each & 0xff)) * ODD;
    }
    return hash ^ (hash >>> 32);
  }
}
