package dev.starling.core.health;

import dev.starling.core.Owners;
import dev.starling.election.ServiceIp;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of the speaker, as the {@link CommandScheduler} sees it.
 *
 * @param owners null before the first election
 * @param settled whether the owners are final
 * @param unsettled how often the owners were not, which reveals an eviction between two updates
 * @param standby whether the speaker still starts, in a group that keeps no IP for it
 * @param draining the IPs whose release waits for their connections
 * @param takenOver the IPs that a peer is known to have claimed
 */
public record ElectionState(
    @Nullable Owners owners,
    boolean settled,
    long unsettled,
    boolean standby,
    Set<ServiceIp> draining,
    Set<ServiceIp> takenOver,
    Mandate mandate) {
  public static final ElectionState NONE =
      new ElectionState(
          /* owners= */ null,
          /* settled= */ false,
          /* unsettled= */ 0,
          /* standby= */ false,
          Set.of(),
          Set.of(),
          Mandate.NONE);

  /** Returns the state after a step of the core. */
  public ElectionState next(
      Owners latest,
      boolean nowSettled,
      boolean nowStandby,
      Set<ServiceIp> drains,
      Set<ServiceIp> taken,
      Mandate nowMandate) {
    return new ElectionState(
        latest,
        nowSettled,
        nowSettled ? unsettled : unsettled + 1,
        nowStandby,
        drains,
        taken,
        nowMandate);
  }
}
