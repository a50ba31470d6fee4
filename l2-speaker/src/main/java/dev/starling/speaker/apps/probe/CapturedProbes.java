package dev.starling.speaker.apps.probe;

import dev.starling.core.health.serviceprobe.RoundResult.Forwarding;
import dev.starling.core.health.serviceprobe.ServiceProbeRound;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.probe.TcpFrame;
import dev.starling.speaker.apps.probe.ServiceProbeMessage.Entry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the probed node itself has captured of a round. It tells a lost probe from an unanswered
 * one.
 */
final class CapturedProbes {
  /** A SYN and an ACK for the service's port, and an ACK for an unused port. */
  static final int FORWARDING_PROBES = 3;

  private final int round;
  private final List<TcpFrame> probes = new ArrayList<>();

  CapturedProbes(int round) {
    this.round = round;
  }

  void addProbes(List<TcpFrame> frames) {
    probes.addAll(frames);
  }

  /**
   * Combines a port with the partner's counts, or returns null if a SYN did not arrive. A node
   * without a rule for the IP routes the SYN on to the owner, whose answer does not count.
   */
  @Nullable Entry judge(Entry own, Entry counted, ServiceProbeRound.Kind kind) {
    if (count(it -> it.to().equals(own.end(false))) < SynSender.countAtIp(own, kind)
        || count(it -> it.to().equals(own.end(true)))
            < SynSender.countAtNode(own, kind, counted.atIp())) {
      return null;
    }
    int passedOn = count(it -> leaves(it, own) && it.to().port() == own.port().port());
    return own.withAnswers(Math.max(counted.atIp() - passedOn, 0), counted.atNode());
  }

  Set<ServiceIp> sources() {
    return probes.stream().map(it -> it.from().ip()).collect(Collectors.toSet());
  }

  private int count(Predicate<TcpFrame> test) {
    return (int)
        probes.stream()
            .filter(test)
            .mapToInt(this::number)
            .filter(it -> it >= FORWARDING_PROBES)
            .distinct()
            .count();
  }

  private int number(TcpFrame probe) {
    return (probe.sequence() - round) / 2;
  }

  private static boolean leaves(TcpFrame probe, Entry own) {
    return probe.from().mac().equals(own.mac()) && probe.to().ip().equals(own.port().ip());
  }

  /**
   * A probe of the unused port, at the IP or at the node's address, shows that the rules work, so
   * that only the service's IP and port can make a difference.
   */
  Forwarding forwarding(Entry own) {
    Set<Integer> arrived = new HashSet<>();
    Set<Integer> returned = new HashSet<>();
    for (TcpFrame each : probes) {
      if (!each.from().mac().equals(own.mac())) {
        arrived.add(number(each));
      } else if (number(each) == 2 || leaves(each, own)) {
        // A probe that a proxy has translated returns too, but no rule for the IP matches it.
        returned.add(number(each));
      }
    }
    if (!arrived.containsAll(List.of(0, 1)) || !returned.contains(2)) {
      return Forwarding.UNKNOWN;
    }
    if (!returned.contains(1)) {
      return Forwarding.NONE;
    }
    return returned.contains(0) ? Forwarding.ALL : Forwarding.NO_SYN;
  }
}
