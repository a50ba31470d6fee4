package dev.starling.core.ownership.placement;

import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/**
 * The placement settings of one service: which nodes it prefers, whether its IPs stay together, how
 * it ranks a node before the first result of its checks, and how it is taken over. The plan has one
 * for each service that sets any of these, and the node derives its bid for the service from it.
 *
 * @param leader with {@code together}, the IP by which all IPs of the service are elected
 * @param untested the health before the first result of the service's checks; {@link
 *     ServiceHealth#HEALTHY} if it has none
 * @param followsRole whether a check with {@code role: true} tells the primary
 */
public record ServiceRule(
    Preference preference,
    @Nullable ServiceIp leader,
    ServiceHealth untested,
    Takeover takeover,
    boolean followsRole) {
  /** A service without placement settings. */
  public static final ServiceRule NONE =
      new ServiceRule(Preference.NONE, null, ServiceHealth.HEALTHY);

  /** A service whose IPs move at once. */
  public ServiceRule(Preference preference, @Nullable ServiceIp leader, ServiceHealth untested) {
    this(preference, leader, untested, Takeover.AT_ONCE, /* followsRole= */ false);
  }

  /**
   * Returns the settings in effect. An old primary lacks the newer writes, so only the service's
   * own {@code failback} returns an IP to it.
   */
  public Preference inEffect(Preference defaults) {
    boolean hasPrimary = takeover.promotes() || followsRole;
    return preference.orElse(
        hasPrimary ? new Preference(defaults.nodes(), Preference.NEVER) : defaults);
  }
}
