package dev.starling.arpndp.link;

import dev.starling.arpndp.wire.MacAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Asks the kernel where packets would go. It sends none, and needs no capability. */
public interface HostRouting {
  /**
   * A link.
   *
   * @param kind the driver, such as {@code bond} or {@code vrf}; empty for a physical card
   * @param master the index of its bond, bridge or VRF, or 0
   * @param running whether it is up and has a carrier, as far as routing knows
   */
  record Card(
      int index, String name, String kind, int master, boolean running, @Nullable MacAddress mac) {
    public boolean isVrf() {
      return kind.equals("vrf");
    }
  }

  /** What the kernel does with a packet. */
  enum Type {
    UNICAST,
    LOCAL,
    UNREACHABLE,
    OTHER
  }

  /** The result of a lookup; {@code egress} is the index of a link, or 0. */
  record Route(Type type, int egress, @Nullable InetAddress gateway) {}

  /** Returns all links by index. */
  Map<Integer, Card> cards() throws IOException;

  /** Returns the links whose only link-local IPv6 addresses are in duplicate address detection. */
  Set<Integer> tentative() throws IOException;

  /** Whether the rule of the VRFs precedes that of the table {@code local}. */
  boolean isolatesVrfs(boolean ipv6) throws IOException;

  /**
   * Looks up a route. An IPv4 lookup finds none if the source is not a local address.
   *
   * @param vrf the index of a VRF, or 0
   */
  Route route(InetAddress destination, @Nullable InetAddress source, int vrf) throws IOException;

  /** Whether {@link #route} would match an entry of the {@link RouteTable}. */
  default boolean takesOwnRoute(InetAddress destination, @Nullable InetAddress source, int vrf)
      throws IOException {
    return false;
  }
}
