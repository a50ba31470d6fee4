package dev.starling.settings.config;

import dev.starling.election.ServiceIp;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Asks this host's routing table, for a feature that warns of side effects before a start. */
public interface RouteLookup {
  /**
   * The link by which the host sends to some address.
   *
   * @param resolves whether it uses ARP or NDP, as a card does and a tunnel does not
   */
  record Outlet(String name, boolean loopback, boolean resolves) {}

  /** Returns the link for packets to {@code ip}; null if there is no route. */
  @Nullable Outlet toward(ServiceIp ip) throws IOException;

  /** Returns the link for packets to a client behind a router; null if there is no route. */
  @Nullable Outlet towardRemoteClient(boolean ipv6) throws IOException;
}
