package dev.starling.core.absence.primary.edge;

import dev.starling.election.ServiceIp;
import java.util.Map;

/**
 * What the daemon's threads tell the core about the services that have a primary.
 *
 * <p>The core does no I/O. It asks for it by a {@link PrimaryRequest}, and learns the result only
 * from these reports: that a term is on the disk, a host has answered, or a fence has ended. Each
 * promotion waits for some of them, so without them no host would be promoted. {@code Primaries}
 * reads them.
 */
public sealed interface PrimaryReport {
  /**
   * The settings that the plan lacks. They precede the first plan, and follow each reload.
   *
   * @param peers the address of each peer's speaker
   * @param fenceTimeoutNanos how long the fence command may run; 0 if there is none
   */
  record Configured(Map<String, ServiceIp> peers, long fenceTimeoutNanos)
      implements PrimaryReport {}

  /**
   * The term file at the speaker's start, before the first plan. The tokens of an earlier boot are
   * 0.
   *
   * @param records empty if there is no file, or it cannot be read
   * @param durable false if the speaker has no folder that outlasts a boot
   * @param secret a random number, from which the speaker derives its tokens
   */
  record Loaded(TermRecords records, boolean durable, long secret) implements PrimaryReport {}

  /** The {@link PrimaryRequest.Store} of this version has reached the disk. */
  record Stored(long version) implements PrimaryReport {}

  /**
   * A {@link PrimaryRequest.Echo} of a peer has arrived, or the reply to one of this speaker.
   *
   * @param source the sender's address
   */
  record EchoHeard(ServiceIp source, boolean reply, long message, long stamp)
      implements PrimaryReport {}

  /** The kernel has applied the {@link PrimaryRequest.Block} of this version, or has refused it. */
  record Blocked(long version) implements PrimaryReport {}

  /** The end of a {@link PrimaryRequest.Fence}. */
  record FenceEnded(String node, boolean succeeded) implements PrimaryReport {}

  /** Whether all checks of a service with {@code when: standby} pass; posted for each change. */
  record StandbyChecked(String service, boolean passing) implements PrimaryReport {}

  /**
   * The operator has run {@code starling move}.
   *
   * @param forced whether the host is to be promoted even if it may lack writes
   */
  record MoveRequested(String service, String host, boolean forced) implements PrimaryReport {}

  /** The operator has run {@code starling rejoin}: this host is a standby that has caught up. */
  record RejoinRequested(String service) implements PrimaryReport {}

  /** The operator vouches that the application has stopped wherever a demotion has failed. */
  record StopConfirmed() implements PrimaryReport {}

  /** The end of a {@link PrimaryRequest.StandbyChange}. */
  record StandbyChangeEnded(long serial, boolean succeeded) implements PrimaryReport {}
}
