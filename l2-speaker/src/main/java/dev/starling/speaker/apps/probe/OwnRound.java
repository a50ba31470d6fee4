package dev.starling.speaker.apps.probe;

import dev.starling.core.health.serviceprobe.Observation;
import dev.starling.core.health.serviceprobe.RoundResult;
import dev.starling.core.health.serviceprobe.RoundResult.Forwarding;
import dev.starling.core.health.serviceprobe.RoundResult.ProxyHealth;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.health.serviceprobe.ServiceProbeRound;
import dev.starling.core.step.time.Instants;
import dev.starling.netfilter.probe.HalfOpenProbe;
import dev.starling.netfilter.probe.TcpTap;
import dev.starling.speaker.apps.probe.ServiceProbeMessage.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Has a partner probe this node, and then probes the partner where this node has failed. */
final class OwnRound {
  /** The partner may have another node's round to finish first. */
  private static final long REPLY_MILLIS = 1_200;

  /** Empties the captures before they overflow. */
  private static final long READ_MILLIS = 5;

  /** Keeps the round within the time that the core allows. */
  private static final long FROM_HOST_MILLIS = 2_000;

  /** Each failure costs a timeout, and so many show that the node has a fault. */
  private static final int FROM_HOST_FAILURES_MAX = 3;

  private final ServiceProbeHost host;
  private final ServiceProbeRound round;
  private final int number;
  private final boolean compares;
  final CapturedProbes sightings;
  private final Handshakes handshakes = new Handshakes();
  private final Map<ServicePort, Observation> seen = new LinkedHashMap<>();
  private final ProxyHealth proxy;

  /** Takes a random {@code number}. */
  OwnRound(ServiceProbeHost host, ServiceProbeRound round, int number) {
    this.host = host;
    this.round = round;
    this.number = number & TcpTap.ROUND_BITS;
    compares = round.kind().compares();
    sightings = new CapturedProbes(this.number);
    proxy = round.asksProxy() ? host.proxyHealth() : ProxyHealth.UNKNOWN;
  }

  RoundResult run(
      long token, Consumer<ServiceProbeMessage> send, BlockingQueue<ServiceProbeMessage> replies)
      throws IOException, InterruptedException {
    for (ServicePort port : round.guessed()) {
      if (host.isPrivate(port)) {
        seen.put(port, Observation.PRIVATE);
      }
    }
    ServicePort forwarded = token == 0 ? null : round.forwarded();
    var request =
        new ServiceProbeMessage(
            false,
            number,
            round.kind(),
            proxy,
            token,
            describe(round.ports().stream().filter(it -> !seen.containsKey(it)).toList()),
            describe(forwarded == null ? List.of() : List.of(forwarded)));
    if (request.entries().isEmpty()
        && request.forwarded().isEmpty()
        && proxy != ProxyHealth.UNHEALTHY) {
      return withoutProbes(seen);
    }
    ServiceProbeMessage reply = exchange(request, send, replies);
    if (reply == null) {
      return withoutProbes(seen);
    }
    Forwarding forwarding =
        request.forwarded().isEmpty()
            ? Forwarding.UNKNOWN
            : sightings.forwarding(request.forwarded().getFirst());
    boolean remote = reply.entries().isEmpty() && !request.entries().isEmpty();
    return new RoundResult(
        round.number(), observe(request, reply), remote, forwarding, proxy, reply.proxy());
  }

  RoundResult withoutProbes(Map<ServicePort, Observation> ports) {
    return new RoundResult(
        round.number(), ports, false, Forwarding.UNKNOWN, proxy, ProxyHealth.UNKNOWN);
  }

  private List<Entry> describe(List<ServicePort> ports) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (ServicePort port : ports) {
      ServiceProbeHost.Station station = host.stationFor(port.ip());
      if (station != null) {
        entries.add(host.describe(port, station, compares));
      }
    }
    return entries;
  }

  private @Nullable ServiceProbeMessage exchange(
      ServiceProbeMessage request,
      Consumer<ServiceProbeMessage> send,
      BlockingQueue<ServiceProbeMessage> replies)
      throws IOException, InterruptedException {
    try (TcpTap probes = TcpTap.ofProbes(number);
        TcpTap accepts =
            compares
                ? TcpTap.ofHandshakes(
                    round.ports().stream().map(ServicePort::port).collect(Collectors.toSet()))
                : null) {
      long endNanos = Instants.after(System.nanoTime(), REPLY_MILLIS);
      replies.clear();
      send.accept(request);
      ServiceProbeMessage reply = null;
      while (reply == null && !Instants.hasCome(endNanos, System.nanoTime())) {
        reply = replies.poll(compares ? READ_MILLIS : REPLY_MILLIS, TimeUnit.MILLISECONDS);
        reply = reply != null && reply.round() == number ? reply : null;
        sightings.addProbes(probes.read());
        if (accepts != null) {
          handshakes.add(accepts.read());
        }
      }
      return reply;
    }
  }

  private Map<ServicePort, Observation> observe(
      ServiceProbeMessage request, ServiceProbeMessage reply) throws IOException {
    List<Entry> controls = new ArrayList<>();
    for (Entry own : request.entries()) {
      for (Entry theirs : reply.entries()) {
        Entry judged =
            theirs.port().equals(own.port()) ? sightings.judge(own, theirs, round.kind()) : null;
        if (judged != null) {
          seen.put(
              own.port(),
              new Observation(
                  judged.replies(),
                  null,
                  handshakes.at(own.port(), own.mac(), sightings.sources())));
          if (compares && !judged.replies().passes(round.kind().count)) {
            // A standby is compared with the partner's own address.
            controls.add(own.hasIp() ? theirs : theirs.withoutIp());
          }
        }
      }
    }
    if (!controls.isEmpty()) {
      try (var sender = new SynSender(host, ~number & TcpTap.ROUND_BITS)) {
        for (Entry each : sender.probe(controls, round.kind())) {
          seen.computeIfPresent(
              each.port(), (port, it) -> new Observation(it.own(), each.replies(), it.clients()));
        }
      }
    }
    probeFromHost(controls.stream().map(Entry::port).filter(round.exposed()::contains).toList());
    return seen;
  }

  /** A network policy always admits a Pod's own host, so these SYNs fail only at a real fault. */
  private void probeFromHost(List<ServicePort> ports) throws IOException {
    long endNanos = Instants.after(System.nanoTime(), FROM_HOST_MILLIS);
    int failures = 0;
    for (ServicePort port : ports) {
      int left = round.kind().count;
      while (left > 0
          && failures < FROM_HOST_FAILURES_MAX
          && !Instants.hasCome(endNanos, System.nanoTime())
          && HalfOpenProbe.accepts(port.ip(), port.port())) {
        left--;
      }
      if (left == 0) {
        seen.computeIfPresent(
            port, (_, it) -> new Observation(it.own(), it.partner(), it.clients(), true));
      } else if (Instants.hasCome(endNanos, System.nanoTime())) {
        // Half a test must not count against the node.
        seen.remove(port);
      } else {
        failures++;
      }
    }
  }
}
