package dev.starling.sim;

import dev.starling.election.ServiceIp;
import dev.starling.histories.script.FaultKind;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Script;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Setup.Option;
import dev.starling.histories.script.SimulatedKind;
import dev.starling.histories.script.Simulation;
import dev.starling.histories.script.Simulation.Feature;
import dev.starling.settings.Configs;
import dev.starling.settings.config.SpeakerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The settings that all hosts of one history share. The database {@code db} has one owner, which
 * its commands promote. Every healthy host announces {@code web} by BGP.
 *
 * @param services the lab's services whose settings and faults {@code db} has
 * @param minorCheckFails whether a check of little weight fails on all hosts
 * @param connections whether the top of the file has that section
 * @param drains whether the database asks for a drain, which it does not inherit; a primary has
 *     none
 * @param even whether the file has {@code spread: even}, and more IPs to spread
 * @param damping whether the file leaves {@code failbackDamping} at its default
 * @param balanced whether all fit hosts serve {@code shop}
 * @param provided whether a provider routes {@code rented}
 * @param promotes whether the database has the default rules for a primary, or moves at once
 */
record MixedSettings(
    Set<Service> services,
    int size,
    List<String> prefer,
    String failback,
    boolean unique,
    boolean excludes,
    boolean routed,
    boolean gracefulRestart,
    boolean minorCheckFails,
    String address,
    boolean connections,
    boolean drains,
    boolean even,
    boolean damping,
    boolean balanced,
    boolean provided,
    boolean promotes) {
  static final List<ServiceIp> OTHERS =
      IntStream.range(231, 236).mapToObj(i -> ServiceIp.of("192.0.2." + i)).toList();
  static final ServiceIp WEB = ServiceIp.of("203.0.113.1");
  static final ServiceIp SHOP = ServiceIp.of("192.0.2.240");
  static final ServiceIp EXTRA = ServiceIp.of("192.0.2.241");
  static final Set<Service> BOTH = Set.of(Service.DB, Service.WEB);
  static final long GRACE_MILLIS = 15_000;
  static final long STALL_MILLIS = 3_000;
  static final long TAKEOVER_MILLIS = 3_000;

  /** Reads a script's settings. {@code db} stands for each of the lab's {@code services}. */
  static MixedSettings of(Script script, Set<Service> services) {
    Setup setup = script.setup();
    Simulation simulation = script.simulation();
    boolean web = services.contains(Service.WEB);
    boolean db = services.contains(Service.DB);
    boolean promotes = db && (!web || simulation.has(Feature.PROMOTES));
    boolean asksForDrain = web && setup.has(Option.WEB_DRAINS);
    boolean balanced = web && setup.has(Option.WEB_BALANCED);
    return new MixedSettings(
        services,
        setup.hostCount(),
        web ? setup.prefer() : List.of(),
        setup.failback(web ? Service.WEB : Service.DB),
        db && setup.has(Option.DB_UNIQUE),
        db && setup.has(Option.DB_EXCLUDES),
        simulation.has(Feature.BGP),
        !simulation.has(Feature.NO_GRACEFUL_RESTART),
        simulation.has(Feature.FAILING_MINOR_CHECK),
        simulation.has(Feature.LINK_ADDRESS) ? "link" : "owner",
        simulation.has(Feature.CONNECTIONS) || asksForDrain || balanced,
        asksForDrain && !promotes,
        setup.has(Option.EVEN_SPREAD),
        !setup.has(Option.NO_DAMPING),
        balanced,
        simulation.has(Feature.PROVIDER),
        promotes);
  }

  boolean failsTheCheck(FaultKind kind) {
    return kind == SimulatedKind.APPS
        || (kind == Kind.WEB && services.contains(Service.WEB))
        || (kind == Kind.DB && services.contains(Service.DB));
  }

  long takeoverMillis() {
    return promotes ? TAKEOVER_MILLIS : 0;
  }

  boolean failsBack() {
    return !failback.equals("never");
  }

  /** Returns the file of one host, as the product reads it. */
  SpeakerSettings file(MixedHost host, ServiceNetwork network) {
    List<String> peers = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      if (i != host.index && !host.unlisted.contains(SimNode.nameOf(i))) {
        peers.add(
            "{name: %s, address: %s}"
                .formatted(SimNode.nameOf(i), network.bindOf(i).getHostAddress()));
      }
    }
    String text =
        """
        node: %s
        bind: %s
        %s
        keyFile: key
        settle: 1s
        restartGrace: %sms
        drain: %s
        connections: %s
        services:
          - {name: db, ips: %s, interfaces: [eth0], together: true, address: %s,
             prefer: %s, %s policy: %s, onClaim: [promote], onRelease: [demote],
             connections: {%s}, routes: [{to: 198.51.100.0/24, interface: eth0}],
             onStateChange: [report], %s
             checks: [{tcp: 5432, timeout: %s, onFailure: %s}, %s {tcp: 5433, when: owner}]}
        """
            .formatted(
                host.name,
                network.bindOf(host.index).getHostAddress(),
                peers.isEmpty() ? "oneNodeCluster: true" : "peers: " + peers,
                GRACE_MILLIS,
                host.drained,
                connections ? "{drain: 1h, reset: true}" : "off",
                host.ips.stream().map(ip -> "'" + ip.text() + "'").toList(),
                address,
                prefer,
                promotes && !failsBack()
                    ? ""
                    : "failback: %s, promotes: %s,".formatted(failback, promotes),
                unique ? "unique" : "available",
                drains ? "drain: 1h" : "",
                host.databaseSettings,
                host.checksQuickly ? "1s" : "7s",
                excludes ? "exclude" : "demote",
                promotes && host.checksStandby ? "{tcp: 5434, when: standby}," : "");
    text = host.hasDatabase ? text : text.substring(0, text.indexOf("  - {name: db"));
    return Configs.extended(withOtherServices(text, host));
  }

  private String withOtherServices(String start, MixedHost host) {
    String text = start;
    String routes =
        """
          - {name: web, ips: [%s], announce: [bgp], address: healthy, checks: [{tcp: 80}]}
        bgp: {localAs: 65001, peers: [{name: router, address: %s, as: 65000, gracefulRestart: %s}]}
        """
            .formatted(WEB.text(), ServiceNetwork.ROUTER.text(), gracefulRestart);
    if (even) {
      text =
          """
          spread: even
          %s  - {name: others, ips: %s, interfaces: [eth0], address: owner, onStateChange: [report]}
          """
              .formatted(text, OTHERS);
    }
    if (balanced) {
      text +=
          "  - {name: shop, ips: [%s], interfaces: [eth0], checks: [{tcp: 80}], balance: true}\n"
              .formatted(SHOP.text());
    }
    if (provided) {
      text +=
          """
            - {name: rented, ips: [%s], interfaces: [eth0], announce: [provider],
               routeCommand: [%s], prefer: %s, failback: %s, policy: %s}
          """
              .formatted(
                  MixedProvider.IP,
                  host.routeCommand,
                  prefer,
                  failback,
                  unique ? "unique" : "available");
    }
    if (host.hasExtraIp) {
      text +=
          "  - {name: extra, ips: [%s], interfaces: [eth0], address: owner%s}\n"
              .formatted(EXTRA.text(), host.extraSettings);
    }
    text = damping ? text : "failbackDamping: false\n" + text;
    return routed ? text + routes : text;
  }
}
