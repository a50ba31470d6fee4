package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;

/**
 * Receives the address claims and probe replies seen on a link. Called on the capture thread; must
 * not block.
 *
 * <p>Within {@link #QUIET_NANOS}, each claimant of an address is reported once, up to {@link
 * #CLAIMANTS_MAX} of them. A frame that merely has the address as its source is reported only if
 * the address has no recent report. Collisions in the table of 4,096 addresses cause extra reports.
 *
 * <p>Four kinds of report each have their own limit of {@link #TOLD_PER_SECOND}, so that none
 * starves another: replies to this link's requests (burst 2,000), claims of owned IPs, claims of
 * other IPs, and witness replies (burst 1,000 each). Excess reports are dropped and counted.
 */
public interface Radar {
  /** How long repeats of a report are suppressed. */
  long QUIET_NANOS = 100_000_000L;

  /** The most claimants of one address that are reported within {@link #QUIET_NANOS}. */
  int CLAIMANTS_MAX = 4;

  /** The sustained rate limit for each kind of report on a link. */
  int TOLD_PER_SECOND = 1_000;

  /** Ignores all reports. */
  Radar DEAF =
      new Radar() {
        @Override
        public void foreignClaim(InetAddress ip, MacAddress claimant, boolean states) {}

        @Override
        public void witnessHeard(InetAddress witness) {}
      };

  /**
   * Reports that another host claims the service IP {@code ip}, owned here or not. The host may be
   * the rightful owner (RFC 5227 section 2.4, RFC 4862 section 5.4.4).
   *
   * @param states true for a reply or an announcement; false if the host only used the IP as a
   *     source, as it may when the IP is on its loopback interface
   */
  void foreignClaim(InetAddress ip, MacAddress claimant, boolean states);

  /** The witness has answered us on this link. */
  void witnessHeard(InetAddress witness);

  /**
   * A neighbour that {@link Responder#expectReply} named has replied to this link from {@code mac}.
   */
  default void probeAnswered(InetAddress neighbour, MacAddress mac) {}
}
