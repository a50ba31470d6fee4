package dev.starling.speaker.core.placement;

import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/**
 * The placement settings of one service.
 *
 * @param leader with {@code together}, the IP by which all IPs of the service are elected
 * @param untested the health before the first result of the service's checks; {@link
 *     ServiceHealth#HEALTHY} if it has none
 */
public record ServiceRule(
    Preference preference, @Nullable ServiceIp leader, ServiceHealth untested) {
  /** A service without placement settings. */
  public static final ServiceRule NONE =
      new ServiceRule(Preference.NONE, null, ServiceHealth.HEALTHY);
}
