package dev.starling.core.connections.ring;

import dev.starling.core.Effect;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.connections.requests.Neighbour;
import dev.starling.core.step.StepEffects;
import dev.starling.election.ServiceIp;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which hosts are probed, and whose connections the kernel's edge counts.
 *
 * <p>Suppose that n1 drains an IP that n2 owns. n1 must count its connections to the IP, or the
 * drain would always take its whole time. n2 must probe n1's host: if n1 loses power, n2 would
 * otherwise go on passing packets to it, and never wake its clients. So this node probes each peer
 * that drains one of its IPs, and each node whose speaker is gone. {@link HostSilence} judges the
 * replies. With no drain and no absent node, nothing is probed or counted. See {@code
 * ConnectionsSimTest.theClientsOfADeadHostAreWokenAfterTwoSecondsAndNoOthers}.
 */
public final class HostWatch {
  private final PeerHolders peers;
  private final HostSilence silence;
  private KernelRequest.Watch watch = new KernelRequest.Watch(Set.of(), Set.of());

  public HostWatch(PeerHolders peers, HostSilence silence) {
    this.peers = peers;
    this.silence = silence;
  }

  /**
   * Sends a request if it differs from the last. A host is probed once on each shared link, by IPv4
   * if it has such an address.
   */
  public void update(
      @Nullable HolderReport own,
      KernelReport.Support support,
      Set<ServiceIp> draining,
      Predicate<ServiceIp> failing,
      StepEffects out) {
    Set<String> nodes = new TreeSet<>();
    peers.absent().forEach(each -> nodes.add(each.node));
    peers
        .live()
        .forEach(
            (peer, theirs) -> {
              if (own != null && theirs.draining().stream().anyMatch(own::holds)) {
                nodes.add(peer);
              }
            });
    Set<Neighbour> hosts = new LinkedHashSet<>();
    for (String peer : nodes) {
      support
          .cards()
          .forEach(
              (link, card) ->
                  peers.reportOf(peer).addressesBeside(card).stream()
                      .min(Comparator.comparing(ServiceIp::isIpv6))
                      .ifPresent(address -> hosts.add(new Neighbour(peer, link, address))));
    }
    silence.watch(hosts, out);
    var next =
        new KernelRequest.Watch(
            draining, draining.stream().filter(failing).collect(Collectors.toSet()));
    if (!next.equals(watch)) {
      watch = next;
      out.send(new Effect.AskKernel(next));
    }
  }
}
