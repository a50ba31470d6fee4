package dev.starling.core.health;

import dev.starling.election.ServiceIp;
import java.util.Map;

/**
 * What the commands have made of this host's applications, for the services that promote.
 *
 * @param claims the {@link Mandate#claims} that the commands have seen
 * @param byIp lacks the IPs for which the host is a standby
 */
public record Roles(long claims, Map<ServiceIp, Role> byIp) {
  /** The state of an application that may be a primary. */
  public enum Role {
    /** No command has ended since the speaker started. */
    UNKNOWN,
    PRIMARY,
    /** A primary again, because its demotion has failed. No failback tries another. */
    RESUMED,
    /** {@code onRelease} waits or runs. */
    DEMOTING,
    /** {@code onRelease} has failed, and the application may still serve. */
    UNDEMOTED
  }
}
