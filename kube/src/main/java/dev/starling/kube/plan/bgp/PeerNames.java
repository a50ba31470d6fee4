package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.bgp.BgpKind;
import java.util.HashSet;
import java.util.Set;

/**
 * The names that a BGP peer can have on any node of the cluster, to find typos in an
 * advertisement's {@code peers}.
 *
 * <p>An advertisement for a misspelt peer is sent to nobody, and nothing else would report that.
 * But n1 cannot compare the names with its own peers, since the advertisement may well name the
 * router of n2. So only a name that no node can have is reported. {@code
 * ServiceRoutesTest.misspeltNamesAreReportedAndPeersOfOtherNodesAreNot} shows that.
 */
final class PeerNames {
  private final Round round;
  private final Set<String> names = new HashSet<>();
  private final boolean anyAddress;

  PeerNames(Round round, BgpPlanner.Setup setup) {
    this.round = round;
    ClusterSettings cluster = setup.cluster();
    names.addAll(setup.peerNames());
    round.objects().of(BgpKind.PEER).forEach(object -> names.add(object.name()));
    for (ClusterSettings.Discovery discovery : cluster.discoveries()) {
      if (discovery.name() != null) {
        names.add(discovery.name());
      }
    }
    anyAddress = cluster.discoveries().stream().anyMatch(discovery -> discovery.name() == null);
  }

  /** Reports each name in the rule that no peer has, once the BGPPeers are known. */
  void check(RouteRule rule, String field) {
    Advertisement advertisement = rule.advertisement();
    if (advertisement == null || !round.objects().known().containsKey(BgpKind.PEER.resource())) {
      return;
    }
    for (String name : advertisement.export().peers()) {
      if (!names.contains(name) && !(anyAddress && isAddress(name))) {
        round.rejections().unknownName(rule.title(), field, "peer", name);
      }
    }
  }

  /** A node peer without a name is called by its address, in the canonical spelling. */
  private static boolean isAddress(String name) {
    ServiceIp ip = ServiceIp.parse(name);
    return ip != null && ip.text().equals(name);
  }
}
