package dev.starling.settings.config.bgp;

import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.model.Export;
import dev.starling.frr.model.Neighbor;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.yaml.Faults;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Checks that the routers of the section {@code bgp} can reach each service of the file. */
public final class ReachabilityRules {
  private static final long LOCAL_PREF_DEFAULT = 100;
  private static final Setting ANNOUNCE = AnnounceTable.SERVICES.announce();

  private final @Nullable BgpSection section;
  private final Set<String> routers = new HashSet<>();
  private final Map<Subnet, Map<Export, String>> aggregates = new HashMap<>();

  /** What the rules need of a service. {@code nodes} is null for every node. */
  public record Service(String name, List<ServiceIp> ips, @Nullable Set<String> nodes) {}

  /** {@code section} is null if it has faults. */
  ReachabilityRules(@Nullable BgpSection section) {
    this.section = section;
    if (section != null) {
      section.peers().forEach(entry -> routers.add(entry.neighbor().address().text()));
      section.staticBfd().forEach(entry -> routers.add(entry.peer().address().text()));
    }
  }

  /** Notes what is wrong with one service. */
  public void check(Section fields, Service service, Announce announce) {
    for (ServiceIp ip : service.ips()) {
      if (routers.contains(ip.text())) {
        fields.fault(
            "ips",
            Faults.shown(ip.text()) + " is the address of a router in the section bgp",
            "give one that no host has");
      } else if ((announce.isRouted() || announce.isDelivered())
          && ip.address().isLinkLocalAddress()) {
        fields.fault(
            "ips",
            Faults.shown(ip.text()) + " is link-local, and routers do not forward to it",
            "move that IP to a service with announce: [l2]");
      }
    }
    if (section == null) {
      return;
    }
    if (announce.staticRoutes()
        && section.staticBfd().stream()
            .noneMatch(entry -> overlap(entry.nodes(), service.nodes()))) {
      fields.fault(
          ANNOUNCE,
          "has static, but no node of this service has an entry in bgp.staticBfd",
          "add the router there, such as bgp: {staticBfd: [{address: 192.0.2.1}]}");
    }
    Advertisement advertisement = announce.advertisement();
    if (advertisement != null) {
      checkPeers(fields, section, service, announce, advertisement.export());
      checkAggregates(fields, service, advertisement);
    }
  }

  private static void checkPeers(
      Section fields, BgpSection section, Service service, Announce announce, Export export) {
    List<Neighbor> peers =
        section.peers().stream()
            .filter(entry -> overlap(entry.nodes(), service.nodes()))
            .map(PeerEntry::neighbor)
            .filter(peer -> export.peers().isEmpty() || export.peers().contains(peer.name()))
            .toList();
    if (section.peers().isEmpty()) {
      fields.fault(
          ANNOUNCE,
          "has bgp, but bgp.peers is empty",
          "add a router at the top level, such as bgp: {localAs: 65001, peers: [{address: 192.0.2.1, as: 65000}]}");
      return;
    }
    if (peers.isEmpty()) {
      fields.fault(
          ANNOUNCE,
          "has bgp, but no node of this service has a peer for it",
          "compare the service's nodes and bgp.peers with the nodes of the peers");
      return;
    }
    boolean ipv4 = peers.stream().anyMatch(peer -> peer.carries(/* ipv6= */ false));
    boolean ipv6 = peers.stream().anyMatch(peer -> peer.carries(/* ipv6= */ true));
    List<ServiceIp> left =
        service.ips().stream().filter(ip -> ip.isIpv6() ? !ipv6 : !ipv4).toList();
    // With another way to reach the other family, "starling check" only warns.
    boolean otherWay = announce.l2() || announce.staticRoutes();
    if (!left.isEmpty() && (!otherWay || left.size() == service.ips().size())) {
      String family = BgpValues.family(left.getFirst());
      fields.fault(
          ANNOUNCE,
          "has bgp, but no peer of this service carries "
              + family
              + " routes, as for "
              + left.getFirst(),
          "add a peer with an " + family + " address, or give a peer dualStack: true");
    }
  }

  /* A peer gets one route for a prefix, so it gets only one local preference. */
  private void checkAggregates(Section fields, Service service, Advertisement advertisement) {
    Export export = advertisement.export();
    for (Subnet prefix : service.ips().stream().map(advertisement::prefixOf).distinct().toList()) {
      Map<Export, String> earlier = aggregates.computeIfAbsent(prefix, _ -> new LinkedHashMap<>());
      for (Map.Entry<Export, String> other : earlier.entrySet()) {
        if (conflict(export, other.getKey())) {
          fields.fault(
              ANNOUNCE,
              "announces "
                  + prefix
                  + " with another localPref than the service "
                  + Faults.shown(other.getValue()),
              "give both the same bgp.localPref, or a longer aggregation length");
          return;
        }
      }
      earlier.putIfAbsent(
          new Export(export.peers(), new TreeSet<>(), export.localPref()), service.name());
    }
  }

  private static boolean conflict(Export one, Export other) {
    return localPref(one) != localPref(other)
        && (one.peers().isEmpty()
            || other.peers().isEmpty()
            || overlap(one.peers(), other.peers()));
  }

  private static long localPref(Export export) {
    return Objects.requireNonNullElse(export.localPref(), LOCAL_PREF_DEFAULT);
  }

  /** Null stands for every name. */
  private static boolean overlap(@Nullable Set<String> one, @Nullable Set<String> other) {
    return one == null || other == null || !Collections.disjoint(one, other);
  }
}
