package dev.starling.cli.check;

import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.election.Subnet;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Needs;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.bgp.Announce;
import dev.starling.settings.config.bgp.PeerEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the sessions and the routes that a file gives this node. */
final class RoutingSummary {
  private static final int SERVICES_MAX = 20;
  private static final int PREFIXES_MAX = 4;

  private RoutingSummary() {}

  /** Returns the lines; none for a file without BGP. */
  static List<String> lines(SpeakerSettings config) {
    if (!config.bgp().enabled()) {
      return List.of();
    }
    Router router = config.router();
    List<String> lines = new ArrayList<>(List.of(head(config, router)));
    config.bgpSection().peersOf(config.node()).forEach(peer -> lines.add(peer(peer)));
    for (StaticBfdPeer peer : router.staticBfd()) {
      lines.add("  static BFD with " + peer.address().text() + ": " + bfd(peer.profile()));
    }
    List<ServiceSettings> routed = routed(config);
    routed.stream().limit(SERVICES_MAX).forEach(service -> lines.add(service(config, service)));
    if (routed.size() > SERVICES_MAX) {
      lines.add("  and " + (routed.size() - SERVICES_MAX) + " more services");
    }
    return lines;
  }

  static List<ServiceSettings> routed(SpeakerSettings config) {
    return config.services().stream().filter(service -> service.announce().isRouted()).toList();
  }

  private static String head(SpeakerSettings config, Router router) {
    if (config.frr().usesFrrK8s()) {
      return "bgp: through frr-k8s in the namespace " + config.frr().frrK8sNamespace();
    }
    List<String> parts = new ArrayList<>();
    if (router.neighbors().isEmpty()) {
      parts.add(
          config.clusterBgp().peers().isEmpty()
              ? "no BGP peer for this node in the file"
              : "the Node's labels select the peers");
    } else {
      parts.add("router ID " + router.id());
      parts.add(router.listenPort() == 0 ? "not listening" : "listening on " + router.listenPort());
    }
    if (config.bgp().fastWithdrawal()) {
      parts.add("fast withdrawal");
    }
    List<String> daemons = Needs.of(router, "").stream().map(Daemon::word).toList();
    if (!daemons.isEmpty()) {
      parts.add("needs " + String.join(" and ", daemons));
    }
    return "bgp: " + String.join(", ", parts);
  }

  private static String peer(PeerEntry entry) {
    Neighbor peer = entry.neighbor();
    String address = peer.address().text();
    BfdProfile bfd = peer.bfd();
    return Stream.of(
            "  peer "
                + (peer.name().equals(address) ? "" : peer.name() + " at ")
                + address
                + (entry.isInternal() ? ": iBGP" : ": eBGP"),
            "local AS " + peer.localAs(),
            "remote AS " + peer.remoteAs().text(),
            peer.port() == Neighbor.PORT ? "" : "port " + peer.port(),
            peer.source() == null ? "" : "source " + peer.source(),
            "hold time " + peer.timers().hold() + "s",
            bfd == null ? "no BFD" : "BFD " + bfd(bfd),
            entry.passwordFile() == null ? "" : "password",
            peer.multihop() ? "multihop" : "",
            peer.gracefulRestart() ? "graceful restart" : "",
            peer.dualStack() ? "dual stack" : "",
            entry.selector().isEmpty() ? "" : "if its nodeSelector matches")
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining(", "));
  }

  private static String bfd(BfdProfile profile) {
    return profile.multiplier() + " x " + profile.transmitMillis() + "ms";
  }

  private static String service(SpeakerSettings config, ServiceSettings service) {
    Announce announce = service.announce();
    Advertisement advertisement =
        Objects.requireNonNullElse(announce.advertisement(), Advertisement.PLAIN);
    List<String> prefixes =
        service.ips().stream()
            .map(advertisement::prefixOf)
            .distinct()
            .map(Subnet::toString)
            .toList();
    int more = prefixes.size() - PREFIXES_MAX;
    return "  service %s: %s%s by %s, from %s%s"
        .formatted(
            service.name(),
            String.join(", ", prefixes.stream().limit(PREFIXES_MAX).toList()),
            more > 0 ? " and " + more + " more" : "",
            String.join(" and ", announce.words()),
            announce.ownerOnly() ? "its owner" : "every healthy node",
            service.allows(config.node()) ? "" : " (not this node)");
  }
}
