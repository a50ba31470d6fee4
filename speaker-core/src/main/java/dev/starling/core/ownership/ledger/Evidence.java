package dev.starling.core.ownership.ledger;

import dev.starling.election.ServiceIp;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a part has learned about the owners of IPs.
 *
 * <p>Many parts see a sign of who serves an IP, or of whether an absent node is alive: an
 * announcement, a probe's reply, a restart file. Each reports only the fact, as one of these
 * records, and {@link Tenures} draws the conclusions. So all rules for the last owner and for the
 * reservations stand in one place, and no two parts can undo each other's entries.
 */
public sealed interface Evidence {
  /** Shows who serves an IP, and so changes the {@link OwnerLedger}. */
  sealed interface OfService extends Evidence {}

  /** Shows whether a node may come back for its IPs, and so changes the {@link Reservations}. */
  sealed interface OfReturn extends Evidence {}

  /** The plan has only these IPs. */
  record Planned(Set<ServiceIp> ips) implements OfService {}

  /** An election has given IPs new owners, and has left others vacant on purpose. */
  record Elected(String self, Map<ServiceIp, String> gained, List<ServiceIp> vacant)
      implements OfService {}

  /**
   * A step has ended with these owners.
   *
   * @param undisturbed whether this speaker is connected and settled, so that its election names
   *     the true owners
   * @param leased this node if it has a lease
   * @param provisional the IPs that a peer may serve although this node has claimed them
   */
  record Stepped(
      Map<ServiceIp, String> owners,
      boolean undisturbed,
      @Nullable String leased,
      Set<ServiceIp> provisional)
      implements OfService {}

  /** Clients follow this member. Null stands for a host that is no member. */
  record Announced(ServiceIp ip, @Nullable String member) implements OfService {}

  /** A node outside the view has announced the IP. It serves an IP that is {@code vacant} here. */
  record AnnouncedOutside(ServiceIp ip, String node, boolean vacant) implements OfService {}

  /** The segment contradicts this speaker's election, so the last announcer has served the IP. */
  record Misjudged(ServiceIp ip) implements OfService {}

  /** The peers have kept these IPs for the node through its restart. */
  record KeptFor(String node, Collection<ServiceIp> ips) implements OfService {}

  /** The restart file names the node as the owner of these IPs. */
  record Restored(String node, List<ServiceIp> ips) implements OfService {}

  /** The winners have left these IPs free, so the next election disregards them. */
  record LeftFree(Set<ServiceIp> ips) implements OfService {}

  /** This speaker is cut off, so any node outside the view may be alive. */
  record CutOff(long nanos) implements OfReturn {}

  /** This speaker has heard all expected nodes since it was cut off. */
  record AllHeard() implements OfReturn {}

  /**
   * A member that was not cut off has merged. It would know of any absent node but the {@code
   * running} ones.
   */
  record Informed(Predicate<String> running) implements OfReturn {}

  /** The host of a node that leaves the view answers. */
  record HostAlive(String node, long nanos) implements OfReturn {}

  /** The speaker of a node outside the view runs. */
  record SpeakerAlive(String node, long nanos) implements OfReturn {}

  /** Only a speaker that may have been deaf has seen the node fail. */
  record FailureUnproven(String node, long nanos) implements OfReturn {}

  /** A view has these nodes. A {@code complete} one has all that are expected. */
  record Present(Set<String> nodes, boolean complete) implements OfReturn {}

  /** A member settles again. */
  record Resettling(String node, long endNanos) implements OfReturn {}

  /** A member has settled, so the election decides its IPs. */
  record Settled(String node) implements OfReturn {}

  record TimePassed(long nanos) implements OfReturn {}
}
