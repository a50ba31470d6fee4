package dev.starling.settings.config;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.settings.config.health.Hooks;
import org.jspecify.annotations.Nullable;

/**
 * Why a service does not inherit {@code connections.drain}.
 *
 * @param cause a clause for the user
 * @param alternative the setting that permits a drain; null if there is none to name
 */
public record DrainObstacle(String cause, @Nullable String alternative) {
  public static final DrainObstacle UNIQUE =
      new DrainObstacle("policy: unique forbids that two nodes serve at once", "policy: available");
  private static final DrainObstacle LINK =
      new DrainObstacle(
          "with address: link the old owner's kernel would go on answering ARP", "address: owner");
  static final DrainObstacle PRIMARY =
      new DrainObstacle(
          "the old primary would accept writes on its open connections beside the new one",
          "promotes: false if onClaim makes no primary");
  private static final DrainObstacle COMMANDS =
      new DrainObstacle(
          "a service with onClaim or onRelease must set connections.drain itself", null);

  /** Returns the obstacle of a service, or null. */
  public static @Nullable DrainObstacle of(ServiceSettings service) {
    ExternalDelivery delivery = service.announce().delivery();
    return delivery != null
        ? delivery.drainObstacle()
        : of(service.unique(), service.address(), service.promotes(), service.hooks());
  }

  /** Returns the obstacle that follows from these settings, or null. */
  static @Nullable DrainObstacle of(
      boolean unique, AddressMode address, boolean promotes, Hooks hooks) {
    if (unique) {
      return UNIQUE;
    }
    if (address == AddressMode.LINK) {
      return LINK;
    }
    if (promotes) {
      return PRIMARY;
    }
    return hooks.isEmpty() ? null : COMMANDS;
  }
}
