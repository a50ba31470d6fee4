package dev.starling.core.announce.provider;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The setting {@code routeCommand} of a service.
 *
 * @param user null for the speaker's own
 */
public record RouteCommand(
    String service, List<String> argv, @Nullable String user, Duration timeout) {
  /** The {@code delivery} of such a service in a plan. The status lists it among the links. */
  public static final String DELIVERY = "provider/api";

  /** The most IPs with such a command. Each has an entry in the description. */
  public static final int IPS_MAX = 64;
}
