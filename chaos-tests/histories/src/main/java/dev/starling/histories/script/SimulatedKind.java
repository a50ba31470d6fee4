package dev.starling.histories.script;

import java.util.List;

/** A fault of the simulation, for which the lab injects the nearest faults that it has. */
public enum SimulatedKind implements FaultKind {
  /** All applications of the host fail their checks. */
  APPS,
  /** The application that {@code onClaim} starts fails its check with {@code when: owner}. */
  OWNER_CHECK,
  /** The speaker's datagrams are lost in both directions. */
  PARTITION,
  /** The host loses the route of its link. */
  ROUTE,
  /** A speaker that another fault has ended does not start before this one ends. */
  LATE_START,
  /** The host's firewall drops the services' ports, while their checks pass. */
  CLOSED_PORTS,
  /** The host's event loop and its changes of the kernel are slow. Its heartbeats are on time. */
  SLOW;

  @Override
  public String word() {
    return Words.of(this);
  }

  @Override
  public boolean strikesOneHost() {
    return true;
  }

  List<Kind> inLab() {
    return switch (this) {
      case APPS -> List.of(Kind.WEB, Kind.DB);
      case OWNER_CHECK -> List.of(Kind.DB);
      case PARTITION, ROUTE -> List.of(Kind.DATAGRAMS);
      case LATE_START, CLOSED_PORTS, SLOW -> List.of();
    };
  }
}
