package dev.starling.ipam;

/** A speaker's part in assigning. Any number of speakers may have any role without harm. */
public enum AllocatorRole {
  /** Does nothing. */
  NONE,
  /** Assigns to a Service that has waited for two seconds in which no Service got an IP. */
  STANDBY,
  /** Assigns at once, takes IPs away, releases claims, and writes Events and pool status. */
  LEADER
}
