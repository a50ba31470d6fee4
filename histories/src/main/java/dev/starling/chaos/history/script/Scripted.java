package dev.starling.chaos.history.script;

import static dev.starling.chaos.history.script.Step.ALL;
import static dev.starling.chaos.history.script.Step.LAST_STANDBY;
import static dev.starling.chaos.history.script.Step.PRIMARY;
import static dev.starling.chaos.history.script.Step.STANDBY;
import static dev.starling.chaos.history.script.Step.alone;
import static dev.starling.chaos.history.script.Step.overlapping;

import dev.starling.chaos.history.script.Setup.Option;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Ordinary events after which a fit primary must still be the primary. */
public enum Scripted {
  /** The standby of a pair reloads its firewall. */
  FIREWALL_RELOAD,
  /** A server that both hosts check fails and recovers. */
  SHARED_CHECK,
  /** The switch passes nothing for half a second. */
  SWITCH_PAUSE,
  /** The speakers of a pair lose their datagrams, and then one restarts. */
  LOST_DATAGRAMS,
  /** A standby returns from a stall of 3 s during which the primary's speaker has restarted. */
  STALLED_STANDBY,
  /** Both standbys of a unique IP are away at once. */
  ABSENT_STANDBYS;

  /**
   * Moves the database off n1, the hash's first choice, to which a forgetful cluster returns it.
   */
  private static final Step DISPLACE = alone(Kind.DB, "n1", 1.5, 1.5);

  /** Its name on the command line. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Its settings and faults. */
  public History history() {
    return new History(word(), "--script " + word(), setup(), steps());
  }

  private Setup setup() {
    return switch (this) {
      case FIREWALL_RELOAD, LOST_DATAGRAMS -> Setup.of(2);
      case SHARED_CHECK -> Setup.of(2, Option.SHARED_CHECK);
      case SWITCH_PAUSE -> Setup.of(3, Option.WEB_DRAINS);
      case STALLED_STANDBY -> Setup.of(3, Option.DB_UNIQUE, Option.DB_EXCLUDES, Option.HOST_PROBE);
      case ABSENT_STANDBYS -> Setup.of(3, Option.DB_UNIQUE, Option.DB_EXCLUDES);
    };
  }

  private List<Step> steps() {
    return switch (this) {
      case FIREWALL_RELOAD -> displaced(3, alone(Kind.FIREWALL, STANDBY, 0.6, 2.5));
      // Each outage meets the checks of the two hosts at another point of their interval.
      case SHARED_CHECK -> Collections.nCopies(4, alone(Kind.SHARED, ALL, 1.37, 1.87));
      case SWITCH_PAUSE -> displaced(3, alone(Kind.SWITCH, ALL, 0.5, 2.5));
      case LOST_DATAGRAMS ->
          List.of(
              overlapping(Kind.DATAGRAMS, STANDBY, 7, 0),
              alone(Kind.DATAGRAMS, PRIMARY, 7, 0),
              alone(Kind.RESTART, STANDBY, 0.1, 0));
      case STALLED_STANDBY ->
          displaced(
              3, overlapping(Kind.CRASH, PRIMARY, 0.5, 1), alone(Kind.STALL, STANDBY, 3, 0.5));
      case ABSENT_STANDBYS ->
          displaced(
              1, overlapping(Kind.STALL, LAST_STANDBY, 8, 0.1), alone(Kind.STALL, STANDBY, 8, 0));
    };
  }

  private static List<Step> displaced(int times, Step... round) {
    Stream<Step> rounds = Collections.nCopies(times, round).stream().flatMap(Stream::of);
    return Stream.concat(Stream.of(DISPLACE), rounds).toList();
  }
}
