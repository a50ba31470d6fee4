package dev.starling.histories.script;

import java.util.Locale;

/** A kind of fault, with the range of its duration in a random history. */
public enum Kind implements FaultKind {
  POWER("has no power", 3, 7),
  CABLE("has no cable", 0.3, 5),
  PORT("has a switch port that passes nothing", 0.1, 4),
  DATAGRAMS("drops the datagrams of the other speakers", 1, 7),
  FIREWALL("reloads its firewall: incoming IP packets are dropped, ARP passes", 0.4, 0.6),
  STOP("has its speaker stopped (SIGTERM)", 2, 6),
  CRASH("has its speaker killed (SIGKILL)", 0.5, 1),
  RESTART("has its speaker restarted (SIGUSR1)", 0, 0.1),
  STALL("has its speaker frozen (SIGSTOP)", 0.3, 4.5),
  DRAIN("is drained", 2, 5),
  WEB("has no web server", 2, 6),
  DB("has no database", 2, 6),
  SWITCH("the switch passes nothing", 0.4, 0.6),
  ROUTER("the router is off", 1, 5),
  SHARED("the server that all hosts check is down", 2, 5),
  EDIT("an IP is added to or removed from the files, host by host", 1, 6),
  KEYS("a new key is added to the key files, host by host", 1, 6);

  private final String story;
  private final double shortestSeconds;
  private final double longestSeconds;

  Kind(String story, double shortestSeconds, double longestSeconds) {
    this.story = story;
    this.shortestSeconds = shortestSeconds;
    this.longestSeconds = longestSeconds;
  }

  @Override
  public boolean strikesOneHost() {
    return switch (this) {
      case SWITCH, ROUTER, SHARED, EDIT, KEYS -> false;
      default -> true;
    };
  }

  /** What happens, for a person. */
  public String story(String host) {
    return strikesOneHost() ? host + " " + story : story;
  }

  @Override
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The duration at {@code fraction} of its range, in tenths of a second. */
  double seconds(double fraction) {
    return Math.round(10 * (shortestSeconds + fraction * (longestSeconds - shortestSeconds)))
        / 10.0;
  }
}
