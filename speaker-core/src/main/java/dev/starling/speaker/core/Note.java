package dev.starling.speaker.core;

import dev.starling.speaker.core.restart.Grace;
import java.util.List;
import java.util.SortedSet;
import org.jetbrains.annotations.ApiStatus.Internal;

/** Something that a person may want to read, or a metric to count: a change, never a repetition. */
public sealed interface Note {
  /** The speaker's state changed, after {@code lastedMillis} in the one before. */
  record StateChanged(SpeakerState from, SpeakerState to, String why, long lastedMillis)
      implements Note {}

  /** A view is in force. */
  record ViewInstalled(
      String epoch, List<String> members, List<String> joined, List<String> left, boolean merge)
      implements Note {}

  /** Enough observers report {@code node}; {@code silentMillis} is -1 where we did not watch it. */
  record Suspected(String node, long silentMillis) implements Note {}

  /** A member joined whose node nobody expects; it will not be elected. */
  record UnknownMember(String member) implements Note {}

  /** This speaker answers for {@code ip} from now on. */
  record Claimed(String ip, String service, FlightRecord.Cause cause, String previousOwner)
      implements Note {}

  /** This speaker answers for {@code ip} no longer; {@code newOwner} is empty where unknown. */
  record Released(String ip, String service, String reason, String newOwner) implements Note {}

  /** A burst of claims has its first frames on the wire. */
  record Failover(FlightRecord flight) implements Note {}

  /** The permit was lost or came back. */
  record PermitChanged(boolean held, long lastedMillis) implements Note {}

  /** A link appeared, vanished, went up or down, or has a new address. */
  record LinkChanged(String link, String change, boolean usable) implements Note {}

  /**
   * Somebody claims one of our IPs, which is defended.
   *
   * @param member the node whose speaker it is, by other settings than ours; empty for a stranger
   */
  record ConflictHeard(String ip, String link, String mac, String member) implements Note {}

  /**
   * The first IP is not claimed because somebody answers for it whom the group does not reach; or
   * the last such IP is not answered for any more.
   *
   * @param ip the first one, and {@code mac} who answers for it; empty at the end
   */
  record AnsweredElsewhere(boolean begun, String ip, String mac) implements Note {}

  /** The services or the expected speakers were replaced. */
  record ConfigurationApplied(int services, int ips, SortedSet<String> expected) implements Note {}

  /** A message of another speaker could not be read. */
  record BadMessage(String from, String fault) implements Note {}

  /**
   * Everything is handed over, or the time for it is up: the speaker may leave.
   *
   * @param unconfirmed members that have not said that they act by it
   * @param unowned service IPs without an owner now
   */
  record DrainFinished(int unconfirmed, int unowned, long tookMillis) implements Note {}

  /** The speaker of {@code node} has left for a restart, or has crashed, and keeps its IPs. */
  @Internal
  record GraceBegan(String node, boolean planned, long graceMillis) implements Note {}

  /** The grace of {@code node}, which had kept {@code ips} IPs, is over. */
  @Internal
  record GraceEnded(String node, Grace.End reason, int ips) implements Note {}

  /** The speaker of {@code node} is silent while its kernel answers, and keeps its IPs. */
  @Internal
  record StallBegan(String node, long graceMillis) implements Note {}

  /** The stall of {@code node} is over, after {@code millis} of silence. */
  @Internal
  record StallEnded(String node, String outcome, long millis) implements Note {}

  /**
   * This node has lost {@code ips} IPs, of which {@code ip} is one, and keeps their connections.
   */
  @Internal
  record ConnectionDrainBegan(String ip, int ips) implements Note {}

  /** The drain of {@code ips} IPs is over, with so many {@code connections} still open. */
  @Internal
  record ConnectionDrainEnded(String ip, int ips, int connections, String reason) implements Note {}

  /**
   * After so many {@code failures} this node must be fit for a time before it takes IPs back.
   *
   * @param service empty for all services
   */
  @Internal
  record DampingBegan(String service, int failures, long delayMillis) implements Note {}

  /** The delay of {@link DampingBegan} has passed, or was lifted. */
  @Internal
  record DampingEnded(String service) implements Note {}

  /** This speaker drains instead of a restart, because older speakers run on {@code nodes}. */
  @Internal
  record GraceUnsupported(List<String> nodes) implements Note {}
}
