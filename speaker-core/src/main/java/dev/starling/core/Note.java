package dev.starling.core;

import dev.starling.core.absence.restart.Grace;
import java.util.List;
import java.util.SortedSet;

/** A change to log or to count in a metric. An unchanged state causes no note. */
public sealed interface Note {
  /** A note that an optional feature declares in its own package, and puts into words itself. */
  non-sealed interface OfFeature extends Note {}

  /** The speaker's state has changed; the previous one lasted for {@code lastedMillis}. */
  record StateChanged(SpeakerState from, SpeakerState to, String why, long lastedMillis)
      implements Note {}

  /** The membership has installed a view. */
  record ViewInstalled(
      String epoch, List<String> members, List<String> joined, List<String> left, boolean merge)
      implements Note {}

  /**
   * Enough observers have reported {@code node}.
   *
   * @param silentMillis -1 if this speaker did not observe the node
   */
  record Suspected(String node, long silentMillis) implements Note {}

  /** A member of an unexpected node has joined; it will not be elected. */
  record UnknownMember(String member) implements Note {}

  /** This speaker answers for {@code ip} from now on. */
  record Claimed(String ip, String service, FlightRecord.Cause cause, String previousOwner)
      implements Note {}

  /** This speaker has stopped answering for {@code ip}; {@code newOwner} is empty if unknown. */
  record Released(String ip, String service, String reason, String newOwner) implements Note {}

  /** The first announcements of one step's claims have been sent. */
  record Failover(FlightRecord flight) implements Note {}

  /**
   * IPs have an owner again, after a time without one.
   *
   * @param from their owner before that time
   * @param ips the first ten of {@code ipCount}
   * @param millis the longest time of any of them, which began at {@code startNanos}
   */
  record Vacancy(
      String from,
      List<String> ips,
      int ipCount,
      List<String> services,
      long startNanos,
      long millis)
      implements Note {}

  /** This node keeps {@code ips} IPs although it has begun to fail, since no peer is fitter. */
  record FailedInPlace(List<String> services, int ips) implements Note {}

  /** The lease was lost or regained. */
  record LeaseChanged(boolean held, long lastedMillis) implements Note {}

  /** A link appeared, vanished, went up or down, or has a new address. */
  record LinkChanged(String link, String change, boolean usable) implements Note {}

  /**
   * Another host claims an IP of this speaker, which defends it.
   *
   * @param member the node with that MAC address, whose settings differ from this node's; empty for
   *     a foreign host
   */
  record ConflictHeard(String ip, String link, String mac, String member) implements Note {}

  /** A machine outside the cluster answers for an IP that yields; see {@code LinkPolicy}. */
  record TakenOver(String ip, String link, String mac) implements Note {}

  /**
   * This speaker has begun or ceased to leave IPs unclaimed because a host outside the view answers
   * for them.
   *
   * @param ip the first such IP; empty at the end
   * @param mac the MAC address that answers for it; empty at the end
   */
  record AnsweredElsewhere(boolean begun, String ip, String mac) implements Note {}

  /** The services or the expected speakers were replaced. */
  record ConfigurationApplied(int services, int ips, SortedSet<String> expected) implements Note {}

  /** A message of another speaker could not be read. */
  record BadMessage(String from, String fault) implements Note {}

  /**
   * The drain has handed all IPs over or has timed out, so the speaker may leave.
   *
   * @param unconfirmed how many members have not acknowledged the drain
   * @param unowned how many service IPs have no owner now
   */
  record DrainFinished(int unconfirmed, int unowned, long tookMillis) implements Note {}

  /** The speaker of {@code node} has left for a restart, or has crashed, and keeps its IPs. */
  record GraceBegan(String node, boolean planned, long graceMillis) implements Note {}

  /** The grace of {@code node}, which had kept {@code ips} IPs, is over. */
  record GraceEnded(String node, Grace.End reason, int ips) implements Note {}

  /** The speaker of {@code node} is silent while its kernel answers, and keeps its IPs. */
  record StallBegan(String node, long graceMillis) implements Note {}

  /** The stall of {@code node} is over, after {@code millis} of silence. */
  record StallEnded(String node, String outcome, long millis) implements Note {}

  /**
   * This node has claimed {@code ips} IPs of a living owner early, of which {@code ip} is one, and
   * has given them back after {@code millis}. It makes no such claim for {@code pauseMillis}.
   */
  record GivenBack(String node, String ip, int ips, long millis, long pauseMillis)
      implements Note {}

  /**
   * This node has lost {@code ips} IPs, of which {@code ip} is one, and keeps their connections.
   */
  record ConnectionDrainBegan(String ip, int ips) implements Note {}

  /** The drain of {@code ips} IPs is over, and {@code connections} were still open. */
  record ConnectionDrainEnded(String ip, int ips, int connections, String reason) implements Note {}

  /**
   * After repeated {@code failures}, this node must stay healthy for {@code delayMillis} before it
   * takes IPs back.
   *
   * @param service empty for all services
   */
  record DampingBegan(String service, int failures, long delayMillis) implements Note {}

  /** The delay of {@link DampingBegan} has passed, or was lifted. */
  record DampingEnded(String service) implements Note {}

  /** This host's role for a service with a primary has changed; see {@code PrimaryStatus}. */
  record RoleChanged(String service, String role, long term) implements Note {}

  /** A pause is over, because its end has come or the service has {@code moved}. */
  record PauseEnded(String service, long endNanos, boolean moved) implements Note {}
}
