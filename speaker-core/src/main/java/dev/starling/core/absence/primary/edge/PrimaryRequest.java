package dev.starling.core.absence.primary.edge;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The I/O that the core asks of the daemon's threads for the services that have a primary. The
 * results return as {@link PrimaryReport}s.
 *
 * <p>The core may not block or touch the network, but a safe promotion needs both: the term must be
 * on the disk first, and the old primary's host must be probed or switched off. Without these
 * requests a boot would forget promotions, and a host that is cut off could not be told from a dead
 * one.
 */
public sealed interface PrimaryRequest {
  /**
   * Replace the term file, and post {@link PrimaryReport.Stored} once a power cut cannot undo that.
   * A later request replaces one that still waits.
   */
  record Store(long version, TermRecords records) implements PrimaryRequest {}

  /**
   * Post each echo that has arrived since the last request as {@link PrimaryReport.EchoHeard}, and
   * then send these.
   */
  record Echoes(List<Echo> echoes) implements PrimaryRequest {}

  /**
   * Drop the packets from other hosts to these IPs, and to no others, and then post {@link
   * PrimaryReport.Blocked}. A later request replaces one that still waits.
   */
  record Block(long version, Set<ServiceIp> ips) implements PrimaryRequest {}

  /**
   * Run the {@code onStandbyChange} of a service, and post {@link
   * PrimaryReport.StandbyChangeEnded}.
   *
   * @param ready true if a standby copies again, and false if this primary is the only copy
   */
  record StandbyChange(long serial, String service, boolean ready) implements PrimaryRequest {}

  /** Kill the command of a {@link StandbyChange}, because this host is being demoted. */
  record CancelStandbyChange(long serial) implements PrimaryRequest {}

  /** Run the fence command for a peer, and post {@link PrimaryReport.FenceEnded}. */
  record Fence(String node) implements PrimaryRequest {}

  /**
   * An ICMP echo request with two numbers. The peer's kernel returns them, and the peer's speaker
   * reads them too.
   *
   * @param way null for the kernel's route
   */
  record Echo(ServiceIp to, @Nullable Way way, long message, long stamp) {}

  /** Another way for an {@link Echo} than the kernel's route to its target. */
  sealed interface Way {}

  /** Through this neighbour, which is to forward the packet. */
  record Via(ServiceIp router) implements Way {}

  /** Straight to a MAC address on a link, from this host's address there. */
  record OnLink(String link, MacAddress mac, ServiceIp from) implements Way {}
}
