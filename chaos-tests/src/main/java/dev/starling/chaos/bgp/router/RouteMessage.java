package dev.starling.chaos.bgp.router;

import dev.starling.chaos.netns.LabException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The kernel's report that it added or deleted a route of the main table; see rtnetlink(7). */
record RouteMessage(boolean deleted, String prefix, Set<String> nextHops) {
  private static final int NEW_ROUTE = 24;
  private static final int DELETED_ROUTE = 25;
  private static final int HEADER = 16;
  private static final int ATTRIBUTES = HEADER + 12;
  private static final byte MAIN_TABLE = (byte) 254;
  private static final int DESTINATION = 1;
  private static final int GATEWAY = 5;
  private static final int MULTIPATH = 9;
  private static final int VIA = 18;
  private static final int NEXT_HOP_HEADER = 8;

  /** Returns the routes in a datagram that have a destination and a gateway. */
  static List<RouteMessage> allOf(ByteBuffer bytes) {
    List<RouteMessage> all = new ArrayList<>();
    for (int at = 0; at < bytes.limit(); at += aligned(bytes.getInt(at))) {
      int type = bytes.getShort(at + 4);
      if ((type == NEW_ROUTE || type == DELETED_ROUTE)
          && bytes.get(at + HEADER + 4) == MAIN_TABLE) {
        Set<String> hops = new TreeSet<>();
        String address = read(bytes, at + ATTRIBUTES, at + bytes.getInt(at), hops);
        if (!address.isEmpty() && !hops.isEmpty()) {
          String prefix = address + "/" + Byte.toUnsignedInt(bytes.get(at + HEADER + 1));
          all.add(new RouteMessage(type == DELETED_ROUTE, prefix, hops));
        }
      }
    }
    return all;
  }

  /** Returns an address as {@code ip} prints it: IPv6 with its longest run of zeros left out. */
  static String text(InetAddress address) {
    String full = address.getHostAddress();
    for (int zeros = 8; zeros >= 2; zeros--) {
      String shortened = full.replaceFirst("(^|:)0(:0){" + (zeros - 1) + "}(:|$)", "::");
      if (!shortened.equals(full)) {
        return shortened;
      }
    }
    return full;
  }

  /** Adds the gateways among some attributes to {@code hops}, and returns the destination. */
  private static String read(ByteBuffer bytes, int from, int to, Set<String> hops) {
    String destination = "";
    for (int at = from; at < to; at += aligned(bytes.getShort(at))) {
      int end = at + bytes.getShort(at);
      switch (bytes.getShort(at + 2)) {
        case DESTINATION -> destination = address(bytes, at + 4, end);
        case GATEWAY -> hops.add(address(bytes, at + 4, end));
        case VIA -> hops.add(address(bytes, at + 6, end));
        case MULTIPATH -> {
          for (int hop = at + 4; hop < end; hop += aligned(bytes.getShort(hop))) {
            read(bytes, hop + NEXT_HOP_HEADER, hop + bytes.getShort(hop), hops);
          }
        }
        default -> {}
      }
    }
    return destination;
  }

  private static String address(ByteBuffer bytes, int from, int to) {
    byte[] raw = new byte[to - from];
    bytes.get(from, raw);
    try {
      InetAddress address = InetAddress.getByAddress(raw);
      return raw.length == 4 ? address.getHostAddress() : text(address);
    } catch (UnknownHostException e) {
      throw new LabException("the kernel sent an address of " + raw.length + " bytes", e);
    }
  }

  private static int aligned(int length) {
    return (Math.max(length, 1) + 3) & ~3;
  }
}
