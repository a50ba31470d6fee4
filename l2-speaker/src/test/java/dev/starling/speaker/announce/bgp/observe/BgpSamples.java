package dev.starling.speaker.announce.bgp.observe;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.bgpplan.Rejection;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Export;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Password;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.frr.model.Timers;
import dev.starling.frr.state.FrrState;
import dev.starling.sim.Neighbors;
import dev.starling.speaker.announce.bgp.BgpReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Builds reports of BGP. It begins with one peer whose session is down, and no route. */
public final class BgpSamples {
  public static final String PASSWORD = "s3cr3t-word";
  static final String TOR = "192.0.2.1";

  final List<PeerCandidate> peers = new ArrayList<>(List.of(tor()));
  final List<StaticBfdPeer> staticBfd = new ArrayList<>();
  final List<Rejection> rejected = new ArrayList<>();
  final List<BgpStatus.Route> routes = new ArrayList<>();
  final Map<String, FrrState.SessionState> sessions = new TreeMap<>();
  final Map<String, FrrState.BfdState> bfd = new TreeMap<>();
  final List<FrrState.Refusal> refused = new ArrayList<>();
  FrrState.DaemonState bgpd = new FrrState.DaemonState(Daemon.BGPD, true, "8.4.4", "", 0);
  List<String> waitingFor = List.of();
  Duration announceDelay = Duration.ZERO;
  long holdSeconds = 9;
  long med;
  boolean serving = true;

  /** Returns a report with something of everything. */
  public static BgpReport full() {
    return full("");
  }

  /** Returns the same with a prefix before each service's name. */
  public static BgpReport full(String prefix) {
    var samples = new BgpSamples();
    Neighbor six = Neighbors.plain("six", ServiceIp.of("2001:db8::1"), 65000, 65001);
    samples.peers.add(new PeerCandidate(six, 65001, null, "settings", new TreeMap<>()));
    samples.session(TOR, "Established", 1, 0, "");
    samples.session("2001:db8::1", "Active", 0, 2, "Hold Timer Expired");
    samples.bfd(TOR, "up", 0);
    samples.addStaticBfd("192.0.2.2");
    samples.bfd("192.0.2.2", "up", 0);
    samples.route(prefix + "web", "198.51.100.1", "");
    samples.route(prefix + "web", "2001:db8:1::1", "");
    samples.route(prefix + "db", "198.51.100.2", "unhealthy");
    var ip = ServiceIp.of("198.51.100.3");
    var dns =
        new RoutedService(
            prefix + "dns", new TreeSet<>(Set.of(ip)), List.of(), true, false, false, "");
    samples.routes.add(new BgpStatus.Route(dns, ip, ""));
    samples.rejected.add(
        new Rejection("BGPPeer lb/red", "unsupportedField", "spec.vrf is not supported", true));
    samples.med = 4_000_000_000L;
    return samples.report();
  }

  /** Returns a report with {@code count} announced routes, and a last one that is withheld. */
  public static BgpReport many(int count) {
    var samples = new BgpSamples();
    samples.session(TOR, "Established", count, 0, "");
    for (int i = 0; i < count; i++) {
      samples.route("s" + i, "198.18." + i / 256 + "." + i % 256, "");
    }
    samples.route("last", "198.19.0.1", "noLocalEndpoints");
    return samples.report();
  }

  private static PeerCandidate tor() {
    var neighbor =
        new Neighbor(
            "tor",
            new PeerAddress.Ip(ServiceIp.of(TOR)),
            Neighbor.PORT,
            new RemoteAs.Fixed(65000),
            65001,
            null,
            Timers.DEFAULT,
            new Password(PASSWORD),
            false,
            false,
            false,
            BfdProfile.DEFAULT);
    Map<String, String> sources =
        Map.of(
            "address", "label peer-ip",
            "as", "annotation peer-as",
            "localAs", "settings",
            "bfd", "settings",
            "password", "Secret bgp-password");
    return new PeerCandidate(neighbor, 65001, null, "Node n1", new TreeMap<>(sources));
  }

  void session(String address, String state, long prefixes, long drops, String error) {
    Map<String, Long> messages = Map.of("open", 1L, "update", 2L);
    sessions.put(
        address,
        new FrrState.SessionState(
            state, 61_000, holdSeconds, prefixes, drops, error, messages, messages));
  }

  void bfd(String address, String state, long downs) {
    String diagnostic = downs == 0 ? "" : "control detection time expired";
    bfd.put(
        address, new FrrState.BfdState(state, 5_000, diagnostic, 1, downs, 10, 9, false, false));
  }

  void addStaticBfd(String address) {
    var ip = new PeerAddress.Ip(ServiceIp.of(address));
    staticBfd.add(new StaticBfdPeer(ip, null, false, BfdProfile.DEFAULT));
  }

  void route(String name, String address, String withheld) {
    var ip = ServiceIp.of(address);
    var service =
        new RoutedService(
            name, new TreeSet<>(Set.of(ip)), List.of(Advertisement.PLAIN), false, false, false, "");
    routes.add(new BgpStatus.Route(service, ip, withheld));
  }

  BgpReport report() {
    List<Neighbor> neighbors = peers.stream().map(PeerCandidate::neighbor).toList();
    var router = new Router(65001, ServiceIp.of("192.0.2.11"), 0, neighbors, staticBfd);
    SortedMap<Subnet, Set<Export>> prefixes = new TreeMap<>();
    for (BgpStatus.Route route : routes) {
      if (route.isAnnounced() && !route.service().advertisements().isEmpty()) {
        prefixes.put(Advertisement.PLAIN.prefixOf(route.ip()), Set.of(Export.PLAIN));
      }
    }
    List<RoutedService> services = routes.stream().map(BgpStatus.Route::service).toList();
    var plan = new BgpPlan(new Peering(router, peers, rejected), services, med > 0, announceDelay);
    var fast = med > 0 ? BgpStatus.FastWithdrawal.ACTIVE : BgpStatus.FastWithdrawal.OFF;
    return new BgpReport(
        new BgpStatus(
            plan,
            List.copyOf(routes),
            waitingFor.isEmpty() ? fast : BgpStatus.FastWithdrawal.WAITING,
            waitingFor),
        new Routing(router, prefixes, med, serving),
        new FrrState(
            List.of(bgpd), Map.copyOf(sessions), Map.copyOf(bfd), List.copyOf(refused), true, 0));
  }
}
