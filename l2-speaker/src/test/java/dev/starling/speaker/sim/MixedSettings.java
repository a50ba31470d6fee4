package dev.starling.speaker.sim;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.Configs;
import dev.starling.speaker.config.SpeakerSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The settings that all hosts of one history share. The database {@code db} has one owner, which
 * its commands promote. Every healthy host announces {@code web} by BGP.
 *
 * @param minorCheckFails whether a check of little weight fails on all hosts
 * @param connections whether the top of the file has that section
 * @param drains whether the database asks for a drain, which it does not inherit
 * @param even whether the file has {@code spread: even}, and more IPs to spread
 * @param damping whether the file leaves {@code failbackDamping} at its default
 * @param balanced whether all fit hosts serve {@code shop}
 */
record MixedSettings(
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
    boolean balanced) {
  static final List<ServiceIp> OTHERS =
      IntStream.range(231, 236).mapToObj(i -> ServiceIp.of("192.0.2." + i)).toList();
  static final ServiceIp WEB = ServiceIp.of("203.0.113.1");
  static final ServiceIp SHOP = ServiceIp.of("192.0.2.240");
  static final long GRACE_MILLIS = 15_000;
  static final long STALL_MILLIS = 3_000;

  static MixedSettings draw(SplittableRandom random, long seed) {
    int size = List.of(2, 2, 3, 3, 4).get(random.nextInt(5));
    List<String> names =
        new ArrayList<>(IntStream.range(0, size).mapToObj(SimNode::nameOf).toList());
    Collections.shuffle(names, random);
    boolean unique = size > 2 && random.nextInt(4) == 0;
    List<String> prefer = names.subList(0, random.nextInt(size + 1));
    String failback = List.of("0s", "2s", "never", "never").get(random.nextInt(4));
    boolean excludes = random.nextInt(4) == 0;
    boolean routed = random.nextBoolean();
    boolean graceful = random.nextInt(4) > 0;
    boolean minorCheckFails = random.nextInt(4) == 0;
    boolean onCard = !unique && random.nextInt(3) == 0;
    boolean connections = seed % 4 < 2;
    return new MixedSettings(
        size,
        prefer,
        failback,
        unique,
        excludes,
        routed,
        graceful,
        minorCheckFails,
        onCard ? "link" : "owner",
        connections,
        connections && seed % 16 > 0 && !unique && !onCard,
        seed % 6 == 5,
        seed % 5 < 3,
        connections && seed % 6 != 5 && List.of(2L, 3L, 5L).contains(seed % 7));
  }

  boolean failsBack() {
    return !failback.equals("never");
  }

  /** Returns the file of one host, as the product reads it. */
  SpeakerSettings file(MixedHost host, ServiceNetwork network) {
    List<String> peers = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      if (i != host.index) {
        peers.add(
            "{name: %s, address: %s}"
                .formatted(SimNode.nameOf(i), network.bindOf(i).getHostAddress()));
      }
    }
    String text =
        """
        node: %s
        bind: %s
        peers: %s
        keyFile: key
        settle: 1s
        restartGrace: %sms
        drain: %s
        connections: %s
        services:
          - {name: db, ips: %s, interfaces: [eth0], together: true, address: %s,
             prefer: %s, failback: %s, policy: %s, onClaim: [promote], onRelease: [demote],
             connections: {%s}, routes: [{to: 198.51.100.0/24, interface: eth0}],
             checks: [{tcp: 5432, timeout: 7s, onFailure: %s}, {tcp: 5433, when: owner}]}
        """
            .formatted(
                host.name,
                network.bindOf(host.index).getHostAddress(),
                peers,
                GRACE_MILLIS,
                host.drained,
                connections ? "{drain: 1h, reset: true}" : "off",
                host.ips.stream().map(ip -> "'" + ip.text() + "'").toList(),
                address,
                prefer,
                failback,
                unique ? "unique" : "available",
                drains ? "drain: 1h" : "",
                excludes ? "exclude" : "demote");
    String routes =
        """
          - {name: web, ips: [%s], announce: [bgp], address: healthy, checks: [{tcp: 80}]}
        bgp: {localAs: 65001, peers: [{name: router, address: %s, as: 65000, gracefulRestart: %s}]}
        """
            .formatted(WEB.text(), ServiceNetwork.ROUTER.text(), gracefulRestart);
    if (even) {
      text =
          "spread: even\n%s  - {name: others, ips: %s, interfaces: [eth0], address: owner}\n"
              .formatted(text, OTHERS);
    }
    if (balanced) {
      text +=
          "  - {name: shop, ips: [%s], interfaces: [eth0], checks: [{tcp: 80}], balance: true}\n"
              .formatted(SHOP.text());
    }
    text = damping ? text : "failbackDamping: false\n" + text;
    return Configs.extended(routed ? text + routes : text);
  }
}
