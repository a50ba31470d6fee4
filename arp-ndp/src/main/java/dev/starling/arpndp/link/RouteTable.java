package dev.starling.arpndp.link;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The kernel routes that have Starling's protocol number. It cannot change any other route. */
public interface RouteTable {
  /** Not assigned in linux/rtnetlink.h. */
  int PROTOCOL = 146;

  /** The first of the tables for the setting {@code gateway}. */
  int GATEWAY_TABLE = 1_460_000_000;

  int GATEWAY_TABLES = 10_000_000;

  /** Identifies their routes in {@code /proc/net/ipv6_route}, which names no table. */
  int GATEWAY_METRIC = 947_000;

  /** The table with the records of {@link LinkSettings}. No routing rule leads to it. */
  int RECORD_TABLE = GATEWAY_TABLE - 1;

  /** The lifetime of a route that does not expire. */
  int FOREVER = -1;

  /**
   * A route.
   *
   * @param device the index of its link; 0 lets the gateway select it
   */
  record Entry(
      InetAddress to,
      int prefixLength,
      long metric,
      long table,
      @Nullable InetAddress via,
      int device,
      @Nullable InetAddress source,
      boolean onLink) {
    /** Whether it is one of a service's {@code routes}. */
    public boolean isOfService() {
      return !isOfGateway() && table != RECORD_TABLE;
    }

    /** Whether it is in a gateway's table. There, an entry without {@code via} is a throw route. */
    public boolean isOfGateway() {
      return table >= GATEWAY_TABLE
          && table < GATEWAY_TABLE + GATEWAY_TABLES
          && metric == GATEWAY_METRIC;
    }
  }

  /** Returns the routes of one family, from all tables. */
  List<Entry> list(boolean ipv6) throws IOException;

  /**
   * Adds a route. An IPv4 route goes before the others of its metric, and has no lifetime. An IPv6
   * route is refused beside another of its metric, because the kernel would merge the two.
   */
  void add(Entry route, int seconds) throws IOException;

  /** Replaces the lifetime of a listed IPv6 route. */
  void renew(Entry route, int seconds) throws IOException;

  /** Removes a listed route, if it is still there. */
  void remove(Entry route) throws IOException;

  /**
   * Whether an IPv4 routing rule skips the main table's default routes and takes all longer ones,
   * as that of wg-quick does before a tunnel.
   */
  boolean suppressesDefault() throws IOException;
}
