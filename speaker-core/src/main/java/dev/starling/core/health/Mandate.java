package dev.starling.core.health;

import dev.starling.election.ServiceIp;
import java.util.Map;

/**
 * What the core tells the commands of the services that have a primary or a takeover delay.
 *
 * @param orders the last order for each IP of a service with a primary; must not be modified
 * @param hasQuorum whether the view has more than half of the nodes
 * @param awaited whether all eligible peers wait for this node, as far as it knows. One that
 *     answers for its IPs does not
 */
public record Mandate(Map<ServiceIp, Order> orders, boolean hasQuorum, boolean awaited) {
  public static final Mandate NONE =
      new Mandate(Map.of(), /* hasQuorum= */ true, /* awaited= */ true);

  /** Values of {@code STARLING_REASON}. */
  public static final String START = "start";

  public static final String SILENT = "silent";
  public static final String UNHEALTHY = "unhealthy";
  public static final String PERMIT_LOST = "permit-lost";
  public static final String NOT_CONFIGURED = "not-configured";

  /**
   * Run {@code onClaim} or {@code onRelease} once, and post the {@link Result}.
   *
   * @param serial differs from that of the IP's last order
   * @param peer the previous or next primary; empty if there is none
   * @param urgent whether it demotes an application that may accept writes
   */
  public record Order(long serial, boolean promotes, String reason, String peer, boolean urgent) {
    public static Order promotion(long serial, String reason, String peer) {
      return new Order(serial, /* promotes= */ true, reason, peer, /* urgent= */ false);
    }

    public static Order demotion(long serial, String reason, String peer, boolean urgent) {
      return new Order(serial, /* promotes= */ false, reason, peer, urgent);
    }
  }

  /** The end of the command for an {@link Order}. */
  public record Result(ServiceIp ip, long serial, boolean succeeded) {}
}
