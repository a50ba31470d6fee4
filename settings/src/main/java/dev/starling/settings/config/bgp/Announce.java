package dev.starling.settings.config.bgp;

import dev.starling.core.step.bgpplan.Advertisement;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code announce} and {@code bgp} of a service or a pool.
 *
 * @param advertisement null if it is not announced by BGP
 */
public record Announce(
    boolean l2,
    @Nullable Advertisement advertisement,
    boolean staticRoutes,
    boolean ownerOnly,
    boolean provider) {
  /** The default. */
  public static final Announce L2 = new Announce(true, null, false, false, false);

  /** Whether routers reach it by BGP or by a static route. */
  public boolean isRouted() {
    return advertisement != null || staticRoutes;
  }

  /** Whether its IPs take part in the election. */
  public boolean hasOwner() {
    return l2 || ownerOnly || provider;
  }

  /** Returns the value of {@code announce}. */
  public List<String> words() {
    return Stream.of(
            l2 ? "l2" : "",
            advertisement != null ? "bgp" : "",
            staticRoutes ? "static" : "",
            provider ? "provider" : "")
        .filter(word -> !word.isEmpty())
        .toList();
  }
}
