package dev.starling.core.health.linkcheck;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the kernel would do with the traffic of one link's clients.
 *
 * @param routes for each subnet with a service IP whose replies do not leave by the link itself
 * @param tentative whether the link has no link-local address yet to solicit IPv6 neighbours from
 * @param vrf the link's VRF if that does not see the addresses outside it; otherwise null
 */
public record ReplyPath(Map<Subnet, Route> routes, boolean tentative, @Nullable Vrf vrf) {
  /** The path of an ordinary link. */
  public static final ReplyPath DIRECT = new ReplyPath(Map.of(), false, null);

  /** Where replies go. */
  public sealed interface Route {
    /** Whether the kernel cannot send them. */
    default boolean fails() {
      return true;
    }
  }

  /** By the interface {@code link}. */
  public record Via(String link, boolean carrier) implements Route {
    @Override
    public boolean fails() {
      return !carrier;
    }
  }

  /** The host has no route to the subnet. */
  public record NoRoute() implements Route {}

  /** The host had a default route by a gateway in the subnet, and has none that works. */
  public record NoDefaultRoute() implements Route {}

  /**
   * A VRF.
   *
   * @param lacking the link's service IPs that are not local in it
   * @param outside those of them that are local outside it
   */
  public record Vrf(String name, Set<ServiceIp> lacking, Set<ServiceIp> outside) {}
}
