package dev.starling.sim;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.health.serviceprobe.Observation;
import dev.starling.core.health.serviceprobe.Observation.Clients;
import dev.starling.core.health.serviceprobe.Observation.Listening;
import dev.starling.core.health.serviceprobe.Observation.Replies;
import dev.starling.core.health.serviceprobe.PeerPort;
import dev.starling.core.health.serviceprobe.RoundResult;
import dev.starling.core.health.serviceprobe.RoundResult.Forwarding;
import dev.starling.core.health.serviceprobe.RoundResult.ProxyHealth;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.health.serviceprobe.ServiceProbeRound;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The hosts' answers to service probes, and the threads that send them. */
final class SimProbes {
  private static final long MS = 1_000_000;

  /** The part of the SYNs that each host answers; a missing host answers all. */
  final Map<Integer, Double> answers = new HashMap<>();

  /** How each host's server listens, unless on all addresses. */
  final Map<Integer, Listening> listening = new HashMap<>();

  /** The ports at which no host has a server. */
  final Set<Integer> unusedPorts = new HashSet<>();

  /** The hosts whose Pods have a network policy that refuses the peers' addresses. */
  final Set<Integer> policies = new HashSet<>();

  /** The hosts whose own SYNs reach all Pods, whatever becomes of the probes. */
  final Set<Integer> onlyForwardingFails = new HashSet<>();

  /** The IPs whose source ranges exclude all nodes. */
  final Set<ServiceIp> closedToPeers = new HashSet<>();

  /** The hosts that have lost their proxy rules for IPv4, and have kept those for IPv6. */
  final Set<Integer> withoutIpv4Rules = new HashSet<>();

  final Set<Integer> unhealthyProxies = new HashSet<>();
  Forwarding forwarding = Forwarding.ALL;
  boolean onHosts;

  /** Whether a host tells its core what it has seen of a peer, as Kubernetes nodes always do. */
  boolean hostsReportPeers;

  long syns;

  /** What becomes of real clients; null if they fare like the probes. */
  @Nullable Clients clients;

  /** When each host has got a SYN. */
  final Map<Integer, List<Long>> synNanos = new HashMap<>();

  private final Cluster cluster;
  private final SplittableRandom random;

  SimProbes(Cluster cluster, long seed) {
    this.cluster = cluster;
    random = new SplittableRandom(seed + 71);
  }

  /** Returns a plan with one port for each IP. */
  static ServiceProbePlan planOf(List<ServiceIp> ips) {
    Map<ServicePort, ServiceProbePlan.Target> targets = new LinkedHashMap<>();
    ips.forEach(
        ip ->
            targets.put(
                new ServicePort(ip, 80),
                new ServiceProbePlan.Target(
                    "web", null, true, /* guessed= */ false, ServiceProbePlan.Pods.NONE)));
    Map<ServiceIp, ServiceProbePlan.Pods> assigned = new HashMap<>();
    ips.forEach(ip -> assigned.put(ip, ServiceProbePlan.Pods.NONE));
    return new ServiceProbePlan(true, targets, assigned);
  }

  void run(SimNode node, ServiceProbeRound round) {
    SimNode partner = Objects.requireNonNull(cluster.node(round.partner()));
    if (!partner.isAwake(cluster.nowNanos())
        || !cluster.faults.areConnected(node.index, partner.index)) {
      report(node, RoundResult.empty(round.number()), 1_200);
      return;
    }
    int count = round.kind().count;
    Map<ServicePort, Observation> seen = new LinkedHashMap<>();
    List<PeerPort> answered = new ArrayList<>();
    List<PeerPort> silent = new ArrayList<>();
    long millis = 2L * count;
    for (ServicePort port : round.ports()) {
      Replies own = replies(node.index, port, count);
      (own.atIp() > 0 || (hostsReportPeers && own.atNode() > 0) ? answered : silent)
          .add(portOf(node, port));
      seen.put(
          port,
          new Observation(
              own,
              !round.kind().compares() || own.passes(count)
                  ? null
                  : replies(partner.index, port, count),
              round.kind() == ServiceProbeRound.Kind.WATCH ? clientsOf(node.index) : Clients.NONE,
              round.exposed().contains(port) && !own.passes(count) && passesFromHost(node.index)));
      millis = own.passes(count) ? millis : round.kind().waitMillis;
    }
    if (hostsReportPeers || (!onHosts && !cluster.fromFiles)) {
      post(partner, new Event.PeerProbed(node.id, answered, silent, false), millis);
    }
    report(
        node,
        new RoundResult(round.number(), seen, false, forwarding, proxyOf(node), proxyOf(partner)),
        millis);
  }

  private boolean passesFromHost(int host) {
    return onlyForwardingFails.contains(host) || answers.getOrDefault(host, 1.0) == 1;
  }

  private PeerPort portOf(SimNode node, ServicePort port) {
    MacAddress mac = MacAddress.parse(cluster.segment.macOf(node.index)).orElseThrow();
    return new PeerPort(port, mac, ServiceIp.of("198.51.100." + (node.index + 1)));
  }

  void probeAbsent(SimNode node, Effect.ProbePeer request) {
    int host = Objects.requireNonNull(cluster.node(request.peer())).index;
    boolean reached = cluster.faults.areConnected(node.index, host);
    if (hostsReportPeers) {
      request.ports().forEach(each -> replies(host, each.port(), 1));
      boolean refused = reached && listening.containsKey(host);
      List<PeerPort> silent = refused ? request.ports() : List.of();
      post(node, new Event.PeerProbed(request.peer(), List.of(), silent, false), 200);
      return;
    }
    List<PeerPort> answered = new ArrayList<>();
    List<PeerPort> silent = new ArrayList<>();
    for (PeerPort each : request.ports()) {
      boolean answers = reached && replies(host, each.port(), 16).atIp() > 0;
      (answers ? answered : silent).add(each);
    }
    boolean here =
        answered.isEmpty()
            && silent.stream().anyMatch(it -> replies(node.index, it.port(), 1).atIp() > 0);
    post(
        node,
        new Event.PeerProbed(request.peer(), answered, silent, here),
        answered.isEmpty() ? 850 : 2);
  }

  private Replies replies(int host, ServicePort port, int count) {
    syns += count;
    synNanos
        .computeIfAbsent(host, _ -> new ArrayList<>())
        .addAll(Collections.nCopies(count, cluster.nowNanos()));
    boolean hosts = onHosts || cluster.fromFiles;
    Listening way =
        listening.getOrDefault(host, hosts ? Listening.ON_ALL_ADDRESSES : Listening.UNKNOWN);
    boolean closed = listening.containsKey(host) || unusedPorts.contains(port.port());
    closed |= policies.contains(host) || closedToPeers.contains(port.ip());
    closed |= withoutIpv4Rules.contains(host) && !port.ip().isIpv6();
    double part = closed ? 0 : answers.getOrDefault(host, 1.0);
    int answered = (int) random.doubles(count).filter(it -> it < part).count();
    boolean hasIp = !hosts || cluster.addresses.has(host, port.ip());
    return new Replies(hasIp, way, hasIp ? answered : 0, answered);
  }

  private Clients clientsOf(int host) {
    boolean closed = listening.containsKey(host) || answers.getOrDefault(host, 1.0) == 0;
    return Objects.requireNonNullElse(clients, closed ? Clients.UNANSWERED : Clients.ACCEPTED);
  }

  private ProxyHealth proxyOf(SimNode node) {
    return unhealthyProxies.contains(node.index) ? ProxyHealth.UNHEALTHY : ProxyHealth.HEALTHY;
  }

  private void report(SimNode node, RoundResult result, long millis) {
    post(node, new Event.ServicesProbed(result), millis);
  }

  private void post(SimNode node, Event event, long millis) {
    cluster.timeline.in(
        millis * MS, () -> cluster.whenAwake(node, () -> cluster.step(node, event)));
  }
}
