package dev.starling.core.connections.balance;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.connections.balance.buckets.BalanceStatus.LeftOut;
import dev.starling.core.connections.pathtest.PathTests;
import dev.starling.core.connections.requests.PathProbe.Reach;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The paths to peers that may carry balanced flows: those whose last probe result is a pass.
 *
 * <p>Suppose that the switch drops the packets that n1 forwards to n2. n2 is healthy and offers to
 * serve, but each flow that n1 gave it would be lost. So a path carries flows only after a probe
 * has passed it ({@code
 * BalanceSimTest.behindASwitchThatDropsForwardedPacketsNoFlowEverLeavesTheOwner}).
 *
 * <p>{@link PathTests} forgets a result with the peer's speaker. This class keeps it while that
 * speaker restarts, and through a partition, or each such event would move n2's flows away until
 * the next probe ({@code aRestartOfAnySpeakersMovesNoBucket}).
 */
final class ProvenPaths {
  private record Path(String peer, String link, boolean ipv6) {}

  /** A peer's address on a link, and what keeps flows from it. */
  record Verdict(@Nullable ServiceIp address, @Nullable LeftOut obstacle) {
    /** This node's own flows need no path. */
    static final Verdict LOCAL = new Verdict(/* address= */ null, /* obstacle= */ null);
  }

  private final PathTests tests;
  private final PeerOffers offers;
  private final MemberTable members;

  /** The last speaker of each peer. */
  private final Map<String, MemberId> speakers = new HashMap<>();

  private Set<String> offering = Set.of();
  private final Map<Path, ServiceIp> proven = new HashMap<>();
  private final Map<Path, Verdict> verdicts = new HashMap<>();
  private Map<String, List<LinkAddress>> cards = Map.of();
  private boolean provesNone;

  ProvenPaths(PathTests tests, PeerOffers offers, MemberTable members) {
    this.members = members;
    this.tests = tests;
    this.offers = offers;
  }

  /**
   * Has the next verdicts follow the latest results. No new path counts before the test of the data
   * plane.
   */
  void refresh(Map<String, List<LinkAddress>> present, boolean awaitsDataPlane) {
    cards = present;
    provesNone = awaitsDataPlane;
    verdicts.clear();
    for (MemberId member : members.others()) {
      String peer = members.nameOf(member);
      // A new speaker outside a grace may mean a reboot, and another firewall.
      if (!member.equals(speakers.put(peer, member)) && !offering.contains(peer)) {
        proven.keySet().removeIf(it -> it.peer.equals(peer));
      }
    }
    offering = Set.copyOf(offers.nodes());
    speakers.keySet().removeIf(it -> !offering.contains(it) && !members.knownNodes().contains(it));
    proven.keySet().removeIf(it -> !speakers.containsKey(it.peer) || !cards.containsKey(it.link));
  }

  /** Records the latest result of a path, and returns the verdict. The peer must have an offer. */
  Verdict review(String peer, String link, boolean ipv6) {
    return verdicts.computeIfAbsent(new Path(peer, link, ipv6), this::recordResult);
  }

  private Verdict recordResult(Path path) {
    ServiceIp address =
        offers.reportOf(path.peer).addressOn(cards.getOrDefault(path.link, List.of()), path.ipv6);
    if (address == null) {
      return new Verdict(null, LeftOut.NO_SEGMENT);
    }
    Reach reach = tests.resultOf(path.peer, path.link, path.ipv6);
    if (reach == Reach.PASSED && !provesNone) {
      proven.put(path, address);
    } else if (reach != null && reach != Reach.UNSENT && reach != Reach.PASSED) {
      proven.remove(path);
      return new Verdict(null, LeftOut.PATH_FAILED);
    }
    return address.equals(proven.get(path))
        ? new Verdict(address, null)
        : new Verdict(address, LeftOut.PATH_UNTESTED);
  }
}
