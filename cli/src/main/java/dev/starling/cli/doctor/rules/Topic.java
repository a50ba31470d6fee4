package dev.starling.cli.doctor.rules;

import java.util.List;
import java.util.Locale;

/** The checks, in the order of the report. Their words are part of the JSON output. */
public enum Topic {
  SPEAKER,
  CAPABILITIES,
  ADDRESSES,
  KERNEL_ARP,
  RP_FILTER,
  ANNOUNCERS,
  PEER_PATH,
  PEER_CLOCK,
  PEER_KEY,
  SETTINGS,
  CPU,
  API_RIGHTS,
  BGP,
  /** Listed only where the setting is used, or the conntrack table is nearly full. */
  CONNECTIONS,
  /** Listed only where the setting would help. */
  GATEWAY,
  /** Listed only in an unprivileged container. */
  CONTAINER;

  /** Returns the name of the check, such as {@code kernel-arp}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether the report leaves the check out if it has no finding. */
  boolean isOptional() {
    return this == CONNECTIONS || this == GATEWAY || this == CONTAINER;
  }

  /** Returns the finding that this check found nothing wrong. */
  public Finding pass(String message) {
    return new Finding(this, Finding.Level.PASS, message, "", "");
  }

  /** Returns the finding that this check, or a part of it, did not run. */
  public Finding skipped(String reason) {
    return new Finding(this, Finding.Level.SKIPPED, reason, "", "");
  }

  /** Returns a finding that may be harmless, or that does harm only later. */
  public Finding warning(String message, String remedy) {
    return new Finding(this, Finding.Level.WARNING, message, remedy, "");
  }

  /** Returns a finding that breaks traffic or failover. */
  public Finding failure(String message, String remedy) {
    return new Finding(this, Finding.Level.FAILURE, message, remedy, "");
  }

  /** Returns {@code found}, or a pass if it is empty. */
  List<Finding> orPass(List<Finding> found, String message) {
    return found.isEmpty() ? List.of(pass(message)) : found;
  }
}
