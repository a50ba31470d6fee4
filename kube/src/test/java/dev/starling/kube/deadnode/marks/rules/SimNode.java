package dev.starling.kube.deadnode.marks.rules;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A simulated node, and what its speaker has been told. The checks use nothing of the marker. */
final class SimNode {
  /** Why a speaker is not in the main group. */
  enum Fault {
    NONE,
    POWER_OFF,
    /** Cut from the other nodes, but not from the API server. */
    CUT,
    /** The same, but the last node still reaches its kernel. */
    PARTLY_CUT,
    /** The same as a cut, but the kernel is reached again from {@link #pausedPortUntilMillis}. */
    PORT_PAUSED,
    FROZEN,
    CRASHED,
    STOPPED,
    CRASHED_THEN_POWER_OFF,
    STOPPED_THEN_POWER_OFF;

    boolean isSilent() {
      return this == POWER_OFF || isCut() || this == FROZEN;
    }

    boolean isCrash() {
      return this == CRASHED || this == CRASHED_THEN_POWER_OFF;
    }

    boolean hasPower() {
      return this != POWER_OFF && this != CRASHED_THEN_POWER_OFF && this != STOPPED_THEN_POWER_OFF;
    }

    boolean isCut() {
      return this == CUT || this == PARTLY_CUT || this == PORT_PAUSED;
    }
  }

  /** An absence from this node's view. */
  static final class Absence {
    /** When the speaker left, or the host last answered this node. */
    long sinceMillis;

    long probedMillis = -1_000_000;
    long confirmedMillis = -1_000_000;
    long answeredPeerMillis = -1_000_000;

    Absence(long sinceMillis) {
      this.sinceMillis = sinceMillis;
    }
  }

  final String name;
  final Map<String, Absence> absences = new HashMap<>();
  final Map<String, Long> pausedUntilMillis = new HashMap<>();
  @Nullable Marker marker;
  Fault fault = Fault.NONE;
  List<String> view = List.of();
  List<Slice> listed = List.of();
  Authority authority = new Authority(/* leader= */ true, /* majority= */ true, /* permit= */ true);
  long dueMillis;
  long pausedPortUntilMillis;

  /** Answers no probe, ever. */
  boolean firewalled;

  /** Runs a release without the feature. */
  boolean old;

  /** Cannot send its probes. */
  boolean blind;

  SimNode(String name) {
    this.name = name;
  }

  boolean runs() {
    return marker != null && (fault == Fault.NONE || fault.isCut());
  }

  boolean reaches(SimNode other) {
    return fault == Fault.NONE && other.fault == Fault.NONE;
  }
}
