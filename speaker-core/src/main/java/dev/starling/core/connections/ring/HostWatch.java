package dev.starling.core.connections.ring;

import dev.starling.core.Effect;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.connections.requests.Neighbour;
import dev.starling.core.step.StepEffects;
import dev.starling.election.ServiceIp;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells the edge which hosts to probe, and whose connections to count. */
public final class HostWatch {
  private final PeerHolders peers;
  private final HostSilence silence;
  private KernelRequest.Watch watch = new KernelRequest.Watch(Set.of(), Set.of());

  public HostWatch(PeerHolders peers, HostSilence silence) {
    this.peers = peers;
    this.silence = silence;
  }

  public void update(
      @Nullable HolderReport own,
      KernelReport.Support support,
      Set<ServiceIp> draining,
      Predicate<ServiceIp> failing,
      long nowNanos,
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
    Set<Neighbour> hosts = new HashSet<>();
    for (String peer : nodes) {
      support
          .cards()
          .forEach(
              (link, card) ->
                  peers.reportOf(peer).addressesBeside(card).stream()
                      .min(Comparator.comparing(ServiceIp::isIpv6))
                      .ifPresent(address -> hosts.add(new Neighbour(peer, link, address))));
    }
    silence.watch(hosts, nowNanos);
    var next =
        new KernelRequest.Watch(
            draining, hosts, draining.stream().filter(failing).collect(Collectors.toSet()));
    if (!next.equals(watch)) {
      watch = next;
      out.send(new Effect.AskKernel(next));
    }
  }
}
