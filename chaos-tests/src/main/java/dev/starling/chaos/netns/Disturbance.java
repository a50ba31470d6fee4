package dev.starling.chaos.netns;

import java.time.Duration;

/** An ordinary event of half a second, after which the owner of an IP is as fit as before. */
public enum Disturbance {
  /** The next owner reloads its firewall, and some time later the owner. */
  FIREWALL,
  /** The switch passes nothing. */
  SWITCH;

  private static final Duration LENGTH = Duration.ofMillis(500);

  /** Lets the nodes recover from the first reload, so that the two do not add up. */
  private static final long BETWEEN_MILLIS = 1_500;

  /** Lets it happen. Returns when it is over, with the moment before. */
  public long strike(Network network, Plan plan) {
    if (this == SWITCH) {
      return network.pauseSwitch(LENGTH);
    }
    long nanos = network.reloadFirewall(plan.nextOwner(), LENGTH);
    Patience.pause(BETWEEN_MILLIS);
    network.reloadFirewall(plan.firstOwner(), LENGTH);
    return nanos;
  }
}
