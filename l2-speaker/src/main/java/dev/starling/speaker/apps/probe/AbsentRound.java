package dev.starling.speaker.apps.probe;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.health.serviceprobe.Observation.Listening;
import dev.starling.core.health.serviceprobe.PeerPort;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.health.serviceprobe.ServiceProbeRound.Kind;
import dev.starling.membership.MemberId;
import dev.starling.speaker.apps.probe.ServiceProbeMessage.Entry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.List;

/** Probes a node whose speaker is absent, and then the same Services through this node. */
final class AbsentRound {
  private static final int CONNECT_MILLIS = 150;

  private AbsentRound() {}

  /** Takes a random {@code number}. */
  static Event.PeerProbed run(ServiceProbeHost host, Effect.ProbePeer request, int number)
      throws IOException {
    List<Entry> targets =
        request.ports().stream()
            .map(
                it ->
                    new Entry(
                        it.port(),
                        it.mac(),
                        it.address(),
                        /* hasIp= */ true,
                        Listening.UNKNOWN,
                        /* atIp= */ 0,
                        /* atNode= */ 0))
            .toList();
    if (!host.isOnKubernetes()) {
      return ofHost(host, request.peer(), targets, number);
    }
    List<Entry> results = List.of();
    // A node that serves gets one SYN for each port.
    for (Kind kind : List.of(Kind.SAMPLE, Kind.COMPARE)) {
      try (var sender = new SynSender(host, number)) {
        results = sender.probe(targets, kind);
      }
      if (results.stream().anyMatch(it -> it.atIp() > 0)) {
        return eventOf(request.peer(), results, false);
      }
    }
    return eventOf(request.peer(), results, results.stream().anyMatch(it -> connects(it.port())));
  }

  /** A host's firewall may drop a peer that sends many SYNs, so only a RST counts as silence. */
  private static Event.PeerProbed ofHost(
      ServiceProbeHost host, MemberId peer, List<Entry> targets, int number) throws IOException {
    try (var sender = new SynSender(host, number)) {
      List<Entry> results = sender.probe(targets, Kind.CONFIRM);
      return eventOf(
          peer, results.stream().allMatch(sender::isRefused) ? results : List.of(), false);
    }
  }

  static Event.PeerProbed eventOf(MemberId peer, List<Entry> results, boolean servedHere) {
    return new Event.PeerProbed(peer, ports(results, true), ports(results, false), servedHere);
  }

  private static List<PeerPort> ports(List<Entry> results, boolean answered) {
    return results.stream()
        .filter(it -> passes(it) == answered)
        .map(it -> new PeerPort(it.port(), it.mac(), it.address()))
        .toList();
  }

  /** A standby lacks the IP, but a server on all addresses will answer there too. */
  private static boolean passes(Entry result) {
    return result.atIp() > 0
        || (!result.hasIp()
            && result.atNode() > 0
            && result.listening() == Listening.ON_ALL_ADDRESSES);
  }

  /* The last node of a pair has no partner to probe it, but its proxy serves its own sockets. */
  private static boolean connects(ServicePort port) {
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(port.ip().address(), port.port()), CONNECT_MILLIS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
