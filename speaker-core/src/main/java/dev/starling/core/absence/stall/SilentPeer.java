package dev.starling.core.absence.stall;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.cluster.nodes.DescribedHost;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What this speaker knows of one member whose heartbeats have stopped. {@link StallGrace} creates
 * it at the first late heartbeat; {@link ServingPeers} may keep it briefly past the stall's end.
 *
 * <p>If n1's speaker is silent while its host answers, n1 keeps its IPs for the <i>stall grace</i>,
 * and n2 answers ARP in its name. For that n2 must know which IPs n1 really serves, which MAC
 * address has answered on each link, and how near the end of the grace is. Without this record n2
 * would send clients to n1 for IPs that n1 never claimed, over a link that has failed, or after
 * another node has taken over. See {@code
 * StallSimTest.aStalledNodeWhoseServiceLinkFailsLosesItsIps}.
 */
final class SilentPeer {
  /** What this speaker has told the detector about its grace. */
  enum Grace {
    RUNNING,
    /** An IP needs a running speaker, or a service link of its host is silent. */
    REVOKED,
    /** Revoked too: it runs, and is silent only because it has evicted this speaker. */
    IN_OTHER_VIEW
  }

  final MemberId member;
  final String node;

  /** The owners when it was last heard. It cannot know of an IP that it has won since. */
  final SortedMap<ServiceIp, String> knownOwners;

  /** The probes of its kernel, by link. */
  final SortedMap<String, WatchedHost> watched = new TreeMap<>();

  /** The links on which it owns an IP. */
  final Set<String> servedLinks = new HashSet<>();

  /** The IPs that it has won but not claimed, so that its host does not serve them. */
  final Set<ServiceIp> unclaimed = new HashSet<>();

  /** Whether the silence has lasted for the timeout. */
  boolean stalled;

  Grace grace = Grace.RUNNING;

  /** Whether its speaker runs again, while {@link ServingPeers} goes on answering for it. */
  boolean resumed;

  /** The IPs for which this speaker was a proxy when it resumed. */
  final Set<ServiceIp> lastAnswered = new HashSet<>();

  /** The MAC address that has answered on each link. It outlasts the probes. */
  final Map<String, MacAddress> macs = new HashMap<>();

  /** Whether the detector knows that its host answers on no link. */
  boolean linksSilent;

  /** When it was last heard. */
  long sinceNanos;

  /** When its grace expires. */
  long endNanos = Instants.NEVER;

  /** One timeout before its grace expires; never once that time has come. */
  long lastTimeoutNanos = Instants.NEVER;

  /** Whether the other observers may evict it at any moment. */
  boolean nearEviction;

  /** When its grace ends because an IP needs a running speaker. */
  long neededNanos = Instants.NEVER;

  private long excusedUntilNanos = Instants.NEVER;

  SilentPeer(MemberId member, String node, SortedMap<ServiceIp, String> knownOwners) {
    this.member = member;
    this.node = node;
    this.knownOwners = knownOwners;
  }

  /** Begins to probe its kernel. Without a known MAC address its links would only seem silent. */
  void probe(DescribedHost host) {
    if (!host.macs().isEmpty()) {
      watched.putAll(host.probes(WatchedHost.IN_GRACE));
    }
  }

  /** Returns a new set of the IPs that its host serves. */
  Set<ServiceIp> servedIps() {
    Set<ServiceIp> ips = new HashSet<>(resumed ? lastAnswered : knownOwners.keySet());
    ips.removeIf(ip -> !node.equals(knownOwners.get(ip)) || unclaimed.contains(ip));
    return ips;
  }

  /** Ends its grace and its probes. */
  void revoke(Grace why) {
    grace = why;
    neededNanos = Instants.NEVER;
    watched.clear();
  }

  /** Updates {@link #nearEviction}, and returns whether it has changed. */
  boolean foreseeEviction(int misses, boolean suspected, long nowNanos) {
    if (Instants.hasCome(lastTimeoutNanos, nowNanos)) {
      lastTimeoutNanos = Instants.NEVER;
    }
    boolean before = nearEviction;
    nearEviction = suspected || lastTimeoutNanos == Instants.NEVER || hasFailingLink(misses);
    return nearEviction != before;
  }

  /** Whether a link has missed so many probes that other observers may find it silent already. */
  private boolean hasFailingLink(int misses) {
    return watched.entrySet().stream()
        .anyMatch(on -> servedLinks.contains(on.getKey()) && on.getValue().misses() >= misses / 2);
  }

  /**
   * Until that time, a pause of the switch may explain its missed probes. See the script {@code
   * switch-pause-in-a-stall}.
   */
  void excuseMisses(long untilNanos) {
    excusedUntilNanos = untilNanos;
  }

  /** Whether its host has stopped answering on a link where it owns an IP, and has no excuse. */
  boolean hasSilentLink(int misses, long listeningNanos) {
    return (excusedUntilNanos == Instants.NEVER
            || Instants.hasCome(excusedUntilNanos, listeningNanos))
        && watched.entrySet().stream()
            .anyMatch(on -> servedLinks.contains(on.getKey()) && on.getValue().misses() >= misses);
  }
}
