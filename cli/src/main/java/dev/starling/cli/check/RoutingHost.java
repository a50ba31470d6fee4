package dev.starling.cli.check;

import static dev.starling.cli.check.HostWarning.Kind.BGP_PEER;
import static dev.starling.cli.check.HostWarning.Kind.MISPLACED;
import static dev.starling.cli.check.HostWarning.Kind.NO_FRR;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Needs;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.bgp.PeerEntry;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares the BGP settings of this node with this host.
 *
 * @param subnets the subnets on its links, without host routes
 * @param isProgram whether a file can be executed
 */
record RoutingHost(
    List<String> interfaces,
    List<InetAddress> addresses,
    List<Subnet> subnets,
    Predicate<String> isProgram) {

  /** Returns one line for each thing that the settings need and the host lacks. */
  List<HostWarning> warnings(SpeakerSettings config) {
    List<HostWarning> warnings = new ArrayList<>();
    Router router = config.router();
    List<String> folders = config.frr().programFolders();
    List<String> missing =
        Needs.of(router, "").stream()
            .map(Daemon::word)
            .filter(name -> folders.stream().noneMatch(each -> isProgram.test(each + "/" + name)))
            .toList();
    if (!missing.isEmpty() && !config.frr().external()) {
      warnings.add(
          NO_FRR.of(
              "bgp.frr.programs: "
                  + config.frr().programs()
                  + " has no "
                  + String.join(" and no ", missing)
                  + "; install FRR ('apt install frr' or 'dnf install frr'),"
                  + " or name the folder of its daemons"));
    }
    // A file for another host has its own warning.
    if (addresses.contains(config.bind())) {
      List<String> ofPeers = new ArrayList<>();
      config.bgpSection().peersOf(config.node()).forEach(entry -> peer(entry, ofPeers));
      for (StaticBfdPeer peer : router.staticBfd()) {
        session("bgp.staticBfd", peer.address().ip(), peer.source(), !peer.multihop(), ofPeers);
      }
      ofPeers.forEach(text -> warnings.add(BGP_PEER.of(text)));
      RoutingSummary.routed(config).stream()
          .filter(service -> !service.announce().l2())
          .forEach(service -> onLink(service, warnings));
    }
    return RoutingWarnings.capped(warnings, MISPLACED::of);
  }

  private void peer(PeerEntry entry, List<String> warnings) {
    Neighbor peer = entry.neighbor();
    if (peer.address() instanceof PeerAddress.Ip(ServiceIp ip)) {
      session(entry.path(), ip, peer.source(), !peer.multihop() && !entry.isInternal(), warnings);
    } else if (!interfaces.contains(peer.address().text())) {
      warnings.add(entry.path() + ": this host has no interface " + peer.address().text());
    }
  }

  private void session(
      String path,
      ServiceIp router,
      @Nullable ServiceIp source,
      boolean oneHop,
      List<String> warnings) {
    if (router.address().isLoopbackAddress()) {
      return;
    }
    if (addresses.contains(router.address())) {
      warnings.add(path + ": " + router + " is an address of this host; give the router's");
    } else if (oneHop && !isOnLink(router)) {
      warnings.add(
          path
              + ": "
              + router
              + " is in no subnet of this host; add multihop: true if it is behind another router");
    }
    if (source != null && !addresses.contains(source.address())) {
      warnings.add(path + ": this host has no address " + source + " to use as source");
    }
  }

  private void onLink(ServiceSettings service, List<HostWarning> warnings) {
    service.ips().stream()
        .filter(this::isOnLink)
        .findFirst()
        .ifPresent(
            ip ->
                warnings.add(
                    MISPLACED.of(
                        "services: "
                            + ip
                            + " ("
                            + service.name()
                            + ") is in a subnet of this host, whose other hosts do not ask the router for it; add l2 to announce, or use an IP outside the subnet")));
  }

  private boolean isOnLink(ServiceIp ip) {
    return subnets.stream().anyMatch(subnet -> subnet.contains(ip));
  }
}
