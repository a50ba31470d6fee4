package dev.starling.core.announce.address;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.Set;

/**
 * Something that an optional feature keeps on the host together with the service IPs, such as a
 * route whose source is such an IP. It travels in the same {@link Effect.SetAddresses}, because the
 * kernel needs the address first, and because both must expire when the speaker's loop stops.
 */
public interface AddressCompanion {
  /**
   * What this node does with the IPs that the speaker puts on the host.
   *
   * @param served the IPs that it owns or answers for
   * @param draining the IPs whose traffic it still gets, although another node may own them
   * @param withOwner the IPs that have an owner on any node
   */
  record Serving(
      Set<ServiceIp> served, Set<ServiceIp> draining, Set<ServiceIp> withOwner, boolean hasLease) {}

  /** Takes a new plan, of whose IPs {@code onCards} belong on a network card. */
  void plan(Event.PlanChanged changed, Set<ServiceIp> onCards);

  /** Another host has announced the IP. */
  void claimed(ServiceIp ip, long nowNanos);

  /** Returns what belongs on the host now, for the feature's edge. */
  Record update(Serving serving, long nowNanos);

  /** Returns when the result changes without an event, or {@link Instants#NEVER}. */
  long deadlineNanos();
}
