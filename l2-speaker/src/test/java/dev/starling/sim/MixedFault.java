package dev.starling.sim;

import dev.starling.histories.script.FaultKind;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Line;
import dev.starling.histories.script.SimulatedKind;
import java.util.Set;

/** A fault that has begun in a mixed history. */
final class MixedFault {
  private static final Set<FaultKind> ENDING =
      Set.of(Kind.POWER, Kind.STOP, Kind.RESTART, Kind.CRASH, SimulatedKind.LATE_START);

  final FaultKind kind;

  /** Its victim; for a fault of all hosts, any of them. */
  final MixedHost host;

  /** Its duration in the script. */
  final long millis;

  final long fromMillis;

  /** When it is due to end, or has ended. */
  long untilMillis;

  boolean ended;

  /** When the speakers had recovered from it. */
  long overMillis = Long.MAX_VALUE;

  MixedFault(FaultKind kind, MixedHost host, long millis, long nowMillis) {
    this.kind = kind;
    this.host = host;
    this.millis = millis;
    fromMillis = nowMillis;
    untilMillis = hasDuration() ? nowMillis + millis : Long.MAX_VALUE;
  }

  boolean hasDuration() {
    return millis != Line.Fault.OPEN;
  }

  boolean isOver() {
    return overMillis != Long.MAX_VALUE;
  }

  boolean strikes(MixedHost other) {
    return kind.strikesOneHost() && host == other;
  }

  boolean endsTheSpeaker() {
    return endsTheSpeaker(kind);
  }

  static boolean endsTheSpeaker(FaultKind kind) {
    return ENDING.contains(kind);
  }

  boolean hitsTheSpeaker() {
    return endsTheSpeaker() || kind == Kind.STALL;
  }

  /** Whether the host is out of service, with no grace or beyond it. */
  boolean isOutage() {
    return switch (kind) {
      case Kind.POWER, Kind.CABLE, Kind.PORT, Kind.STOP -> true;
      case Kind.STALL -> millis >= MixedSettings.STALL_MILLIS - 300;
      case Kind.RESTART, Kind.CRASH -> millis >= MixedSettings.GRACE_MILLIS - 5_000;
      default -> false;
    };
  }

  /** Whether the host drops all IP packets for the 2 s after which its peers stop forwarding. */
  boolean hidesTheHost() {
    return kind == Kind.FIREWALL && millis >= 2_000;
  }

  /** Whether the host loses its peers, but not the clients. */
  boolean isolates() {
    return kind == Kind.DATAGRAMS || kind == SimulatedKind.PARTITION || kind == SimulatedKind.ROUTE;
  }

  /** Whether the host stays a member, but ranks lower for the service. */
  boolean demotes(MixedSettings settings) {
    return settings.failsTheCheck(kind) || kind == Kind.DRAIN || kind == SimulatedKind.OWNER_CHECK;
  }
}
