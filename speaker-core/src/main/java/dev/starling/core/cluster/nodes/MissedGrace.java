package dev.starling.core.cluster.nodes;

import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state of a node that may be restarting, but has no restart grace: it has left unexplained, or
 * not all members have seen it leave. {@code restart.MissedRestarts} begins and ends this state.
 *
 * <p>Suppose that n1's speaker restarts while n3 is cut off. When n3 merges, it knows of no grace,
 * so the members cannot agree on one, and no node answers in n1's name. This object remembers n1's
 * IPs and how long its grace would have lasted, so that they can stay free for n1's next speaker
 * once there is a sign of a restart. Without it a standby would take the IPs from a healthy n1, as
 * in the script {@code merge-ends-a-grace}.
 */
public final class MissedGrace implements Restart {
  /** How far this speaker has followed a peer's report of a restart, since the last merge. */
  private enum Report {
    NONE,
    ADOPTED,
    WITHDRAWN
  }

  public final Departure departure;

  /** When its grace would end. */
  public final long endNanos;

  /** Until when its IPs wait, even if no new speaker has joined. */
  public long arrivalNanos;

  /** The IPs that its interrupted grace had given up, or whose service has moved. */
  public final Set<ServiceIp> moved = new HashSet<>();

  private Set<ServiceIp> ips = Set.of();
  private List<ServiceIp> declared = List.of();
  private Report report = Report.NONE;

  public MissedGrace(Departure departure, long endNanos, long arrivalNanos) {
    this.departure = departure;
    this.endNanos = endNanos;
    this.arrivalNanos = arrivalNanos;
  }

  /**
   * Follows whether any peer reports the node's restart. A withdrawal is final, or two speakers
   * would pass the report back and forth ({@code
   * OverlapsSimTest.twoSpeakersDoNotPassAWithdrawnRestartBackAndForth}).
   */
  public void followReport(boolean reported) {
    if (report == Report.NONE && reported) {
      report = Report.ADOPTED;
    } else if (report == Report.ADOPTED && !reported) {
      report = Report.WITHDRAWN;
    }
  }

  /** Whether this speaker waits for the node on a peer's word. */
  public boolean isReportAdopted() {
    return report == Report.ADOPTED;
  }

  /** A merge brings peers whose reports are new. */
  public void merged() {
    report = Report.NONE;
  }

  /** Sets the IPs that wait for it: those that it owned last, and that have not moved. */
  public void setIps(List<ServiceIp> lastOwned) {
    List<ServiceIp> waiting = lastOwned.stream().filter(ip -> !moved.contains(ip)).toList();
    ips = new HashSet<>(waiting);
    declared =
        Stream.concat(departure.held().stream().filter(ips::contains), waiting.stream())
            .distinct()
            .toList();
  }

  public Set<ServiceIp> ips() {
    return ips;
  }

  /** Returns the same IPs, the held ones first, because a long list is cut short. */
  public List<ServiceIp> declared() {
    return declared;
  }
}
