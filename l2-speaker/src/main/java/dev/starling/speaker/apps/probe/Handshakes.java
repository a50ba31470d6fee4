package dev.starling.speaker.apps.probe;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.health.serviceprobe.Observation;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.probe.TcpFrame;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Tells from captured SYNs and SYN-ACKs how this node answers real clients. */
final class Handshakes {
  private static final int FRAMES_MAX = 16_384;

  private final List<TcpFrame> frames = new ArrayList<>();

  void add(List<TcpFrame> more) {
    more.stream().limit((long) FRAMES_MAX - frames.size()).forEach(frames::add);
  }

  /**
   * Judges one port. A SYN that this node passes on to another says nothing, and neither does a
   * client on this host, whose frames have no MAC address.
   *
   * @param own the MAC address at which the clients arrive
   * @param peers the sources of probes, whose own programs may be refused with them
   */
  Observation.Clients at(ServicePort port, MacAddress own, Set<ServiceIp> peers) {
    var server = new TcpFrame.End(own, port.ip(), port.port());
    Set<Integer> arrived = new HashSet<>();
    Set<Integer> passedOn = new HashSet<>();
    for (TcpFrame each : frames) {
      if (each.flags() != TcpFrame.SYN) {
        // The reply may leave by another card.
        boolean ours = each.from().equals(server) || arrived.contains(each.acknowledged() - 1);
        if (ours && each.from().ip().equals(port.ip()) && !peers.contains(each.to().ip())) {
          return Observation.Clients.ACCEPTED;
        }
      } else if (each.to().equals(server) && !peers.contains(each.from().ip())) {
        arrived.add(each.sequence());
      } else if (each.from().mac().equals(own)) {
        passedOn.add(each.sequence());
      }
    }
    return passedOn.containsAll(arrived)
        ? Observation.Clients.NONE
        : Observation.Clients.UNANSWERED;
  }
}
