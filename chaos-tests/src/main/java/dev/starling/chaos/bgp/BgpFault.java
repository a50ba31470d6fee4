package dev.starling.chaos.bgp;

import dev.starling.chaos.netns.Posix;
import java.util.Locale;

/** A fault of one node, after which the router must stop using it. */
public enum BgpFault {
  CHECK("its health check fails"),
  DRAIN("it is drained"),
  STOP("its speaker is stopped (SIGTERM)"),
  KILL("its speaker is killed (SIGKILL)"),
  FREEZE("its speaker is frozen (SIGSTOP)"),
  BGPD("its bgpd is killed"),
  POWER("it loses power, and the router keeps its carrier");

  private final String description;

  BgpFault(String description) {
    this.description = description;
  }

  /** Returns the name on the command line. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns what happens to the node. */
  public String description() {
    return description;
  }

  /** Causes the fault, and returns the moment before. */
  public long strike(BgpLab lab, Speakers speakers, String node) {
    return switch (this) {
      case CHECK -> speakers.setHealthy(node, false);
      case DRAIN -> speakers.drain(node, true);
      case STOP -> speakers.signal(node, Posix.SIGTERM);
      case KILL -> speakers.signal(node, Posix.SIGKILL);
      case FREEZE -> speakers.signal(node, Posix.SIGSTOP);
      case BGPD -> lab.kill(node, "bgpd");
      case POWER -> lab.powerOff(node);
    };
  }

  /** Ends the fault. */
  public void repair(BgpLab lab, Speakers speakers, String node) {
    switch (this) {
      case CHECK -> speakers.setHealthy(node, true);
      case DRAIN -> speakers.drain(node, false);
      case STOP, KILL -> speakers.start(node);
      case FREEZE -> speakers.signal(node, Posix.SIGCONT);
      case BGPD -> {
        // The guard starts a new bgpd.
      }
      case POWER -> {
        lab.network().heal();
        speakers.start(node);
      }
    }
  }
}
