package dev.starling.speaker.apps.probe;

import dev.starling.core.health.serviceprobe.ServiceProbeRound;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.probe.MutedPorts;
import dev.starling.netfilter.probe.PathPacket;
import dev.starling.netfilter.probe.TcpFrame;
import dev.starling.netfilter.probe.TcpFrame.End;
import dev.starling.netfilter.probe.TcpTap;
import dev.starling.speaker.apps.probe.ServiceProbeMessage.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends one round of SYNs to a neighbour, and ends each with a RST, so that no application sees a
 * connection.
 */
final class SynSender implements AutoCloseable {
  /** Above the ports that Linux gives to clients by default. */
  private static final int FIRST_PORT = 61_000;

  private static final int PORTS = 4_500;

  /** The pause between two SYNs for one port, which keeps a short listen queue from filling. */
  private static final long PAUSE_NANOS = 2_000_000;

  private record Syn(TcpFrame frame, int link) {}

  private final ServiceProbeHost host;
  private final int round;
  private final TcpTap tap;
  private final MutedPorts muted = new MutedPorts();
  private final Map<Integer, Syn> open = new HashMap<>();
  private final Map<End, Integer> answered = new HashMap<>();
  private final Map<ServiceIp, List<End>> sources = new HashMap<>();
  private final Set<End> refused = new HashSet<>();
  private int triedPorts;
  private int sent;

  SynSender(ServiceProbeHost host, int round) throws IOException {
    this.host = host;
    this.round = round;
    tap = TcpTap.ofReplies(round);
  }

  /**
   * Returns how many SYNs go to the node's own address, which stands in for an IP that a host
   * lacks.
   */
  static int countAtNode(Entry target, ServiceProbeRound.Kind kind, int answeredAtIp) {
    return answeredAtIp >= kind.count && kind == ServiceProbeRound.Kind.CONFIRM
        ? 0
        : switch (target.listening()) {
          case UNKNOWN, ON_THE_IP, BUSY, ONLY_ON_LOOPBACK -> 0;
          case NOT_AT_ALL, ON_OTHER_ADDRESSES, ON_ALL_ADDRESSES -> kind.count;
        };
  }

  static int countAtIp(Entry target, ServiceProbeRound.Kind kind) {
    return target.hasIp() ? kind.count : 0;
  }

  /** Returns the targets on this host's subnets, each with the SYNs that it has answered. */
  List<Entry> probe(List<Entry> targets, ServiceProbeRound.Kind kind) throws IOException {
    sent = CapturedProbes.FORWARDING_PROBES;
    Map<Entry, ServiceProbeHost.Station> stations = new LinkedHashMap<>();
    for (Entry each : targets) {
      ServiceProbeHost.Station station = host.beside(each.address(), each.port().ip());
      if (station != null) {
        stations.put(each, station);
      }
    }
    // A host gets a SYN at its own address only if the IP has not answered.
    if (kind == ServiceProbeRound.Kind.CONFIRM) {
      exchange(stations, kind, List.of(false));
      exchange(stations, kind, List.of(true));
    } else {
      exchange(stations, kind, List.of(false, true));
    }
    return stations.keySet().stream()
        .map(
            it ->
                it.withAnswers(
                    answered.getOrDefault(it.end(false), 0),
                    answered.getOrDefault(it.end(true), 0)))
        .toList();
  }

  /** Whether the target's kernel has answered a SYN for the service's IP with a RST. */
  boolean isRefused(Entry target) {
    return refused.contains(target.end(false));
  }

  private void exchange(
      Map<Entry, ServiceProbeHost.Station> stations,
      ServiceProbeRound.Kind kind,
      List<Boolean> atNode)
      throws IOException {
    for (int wave = 0; wave < kind.count; wave++) {
      Set<End> done = new HashSet<>();
      for (var each : stations.entrySet()) {
        Entry target = each.getKey();
        for (boolean node : atNode) {
          int count =
              node
                  ? countAtNode(target, kind, answered.getOrDefault(target.end(false), 0))
                  : countAtIp(target, kind);
          // The services share the node's address.
          if (count > 0 && done.add(target.end(node))) {
            send(target.end(node), each.getValue(), wave);
          }
        }
      }
      collect(PAUSE_NANOS);
    }
    long endNanos = Instants.after(System.nanoTime(), kind.waitMillis);
    for (long pause = PAUSE_NANOS;
        !open.isEmpty() && endNanos - System.nanoTime() > 0;
        pause *= 2) {
      collect(Math.min(pause, endNanos - System.nanoTime()));
    }
    collect(0);
    for (Syn each : open.values()) {
      tap.send(each.frame.reset(), 0, each.link);
    }
    open.clear();
  }

  private void send(End to, ServiceProbeHost.Station station, int wave) throws IOException {
    TcpFrame syn = frame(to, station, wave, TcpFrame.SYN);
    open.put(syn.sequence(), new Syn(syn, station.link()));
    tap.send(syn, 0, station.link());
  }

  private TcpFrame frame(End to, ServiceProbeHost.Station station, int wave, int flags)
      throws IOException {
    List<End> free = sources.computeIfAbsent(station.address().ip(), _ -> new ArrayList<>());
    while (free.size() <= wave) {
      var from =
          new End(
              station.mac(),
              station.address().ip(),
              FIRST_PORT + Math.floorMod(round + triedPorts++, PORTS));
      try {
        muted.add(from);
        free.add(from);
      } catch (IOException e) {
        if (triedPorts >= PORTS) {
          throw e;
        }
      }
    }
    return new TcpFrame(free.get(wave), to, round + 2 * sent++, 0, flags);
  }

  private void collect(long pauseNanos) throws IOException {
    LockSupport.parkNanos(pauseNanos);
    for (TcpFrame reply : tap.read()) {
      Syn syn = open.get(reply.acknowledged() - 1);
      if (syn != null && reply.answers(syn.frame)) {
        open.remove(syn.frame.sequence());
        answered.merge(syn.frame.to(), 1, Integer::sum);
        tap.send(syn.frame.reset(), 0, syn.link);
      } else if (syn != null && reply.refuses(syn.frame)) {
        refused.add(syn.frame.to());
      }
    }
  }

  /**
   * Sends the segments that {@link CapturedProbes#forwarding} looks for. They must be the first of
   * the round.
   */
  void testForwarding(Entry target, long token, ServiceProbeRound.Kind kind) throws IOException {
    ServiceProbeHost.Station station = host.beside(target.address(), target.port().ip());
    if (station != null) {
      int wave = kind.count;
      var unused = new End(target.mac(), target.port().ip(), PathPacket.PORT);
      TcpFrame syn = frame(target.end(false), station, wave, TcpFrame.SYN);
      TcpFrame ack = frame(target.end(false), station, wave + 1, TcpFrame.ACK);
      TcpFrame control = frame(unused, station, wave, TcpFrame.ACK);
      // An egress policy may admit only the nodes' addresses, and so pass the path probes too. The
      // two controls share a number, because the peer takes the next one for a service probe.
      var node = new End(target.mac(), target.address(), PathPacket.PORT);
      var atNode = new TcpFrame(control.from(), node, control.sequence(), 0, TcpFrame.ACK);
      for (TcpFrame each : List.of(syn, ack, control, atNode)) {
        tap.send(each, token, station.link());
        tap.send(each.reset(), token, station.link());
      }
    }
  }

  @Override
  public void close() {
    tap.close();
    muted.close();
  }
}
