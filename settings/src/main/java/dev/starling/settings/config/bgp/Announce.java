package dev.starling.settings.config.bgp;

import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.settings.config.ExternalDelivery;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code announce} and {@code bgp} of a service or a pool.
 *
 * @param advertisement null if it is not announced by BGP
 * @param delivery the value that an optional feature has added, or null
 */
public record Announce(
    boolean l2,
    @Nullable Advertisement advertisement,
    boolean staticRoutes,
    boolean ownerOnly,
    @Nullable ExternalDelivery delivery) {
  /** The default. */
  public static final Announce L2 =
      new Announce(
          /* l2= */ true,
          /* advertisement= */ null,
          /* staticRoutes= */ false,
          /* ownerOnly= */ false,
          /* delivery= */ null);

  /** Whether routers reach it by BGP or by a static route. */
  public boolean isRouted() {
    return advertisement != null || staticRoutes;
  }

  /** Whether something outside the cluster delivers its packets to the owner. */
  public boolean isDelivered() {
    return delivery != null;
  }

  /** Whether its IPs take part in the election. */
  public boolean hasOwner() {
    return l2 || ownerOnly || isDelivered();
  }

  /** Returns the value of {@code announce}. */
  public List<String> words() {
    return Stream.of(
            l2 ? "l2" : "",
            advertisement != null ? "bgp" : "",
            staticRoutes ? "static" : "",
            delivery != null ? delivery.word() : "")
        .filter(word -> !word.isEmpty())
        .toList();
  }
}
