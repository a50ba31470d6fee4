package dev.starling.chaos.links;

import static dev.starling.chaos.links.KernelHost.soon;

import dev.starling.core.Effect;
import dev.starling.core.step.hosts.ProbeOrder;
import dev.starling.core.step.hosts.ProbeTally;
import dev.starling.core.step.hosts.ProbeTarget;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.hostprobe.HostProbes;
import dev.starling.speaker.hostprobe.ProbingCard;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;

/** Real {@link HostProbes} on one host, which probe a peer over IPv4 and IPv6 as a ring does. */
final class ProbedPeer implements HostProbes.Network, AutoCloseable {
  private static final ProbeOrder.Pace PACE = new ProbeOrder.Pace(50_000_000L, 50_000_000L);

  private final KernelHost host;
  private final HostProbes probes;
  private final Map<Long, ProbeTally> last = new ConcurrentHashMap<>();

  ProbedPeer(KernelHost host, KernelHost peer) {
    this.host = host;
    probes = new HostProbes(this, Optional::empty, event -> last.putAll(event.tallies()));
    var _ = host.support();
    host.namespace.call(Executors.callable(probes::start, true));
    probes.order(
        new Effect.ProbeHosts(
            List.of(order(4, peer.address(false)), order(6, peer.address(true)))));
  }

  private static ProbeOrder order(long id, ServiceIp ip) {
    return new ProbeOrder(
        id, new ProbeTarget.OnLink("eth0", ip, null, ProbeTarget.Proof.ANY_CARD_OR_ECHO), PACE);
  }

  /** Waits until both families have had this many further replies. */
  void awaitReplies(int count) {
    soon().until(() -> last.size() == 2);
    Map<Long, ProbeTally> before = Map.copyOf(last);
    before.forEach((id, then) -> soon().until(() -> replies(id) >= then.replies() + count));
  }

  private long replies(long id) {
    return Objects.requireNonNull(last.get(id)).replies();
  }

  /** Asks once whether the peer's host answers, as the rules against a dead node's Pods do. */
  boolean answers(ServiceIp ip) {
    var answer = probes.ask("eth0", ip, /* knownMac= */ null, Duration.ofMillis(100), 2);
    soon().until(answer::isDone);
    return answer.join();
  }

  void awaitMisses(int inARow) {
    soon().until(() -> last.values().stream().allMatch(it -> it.misses() >= inARow));
  }

  @Override
  public Optional<ProbingCard> card(String link) {
    return host.worker.probingCard(link);
  }

  @Override
  public Optional<InetAddress> peer(String node) {
    return Optional.empty();
  }

  @Override
  public List<ServiceIp> nextHops(String link) {
    return List.of();
  }

  @Override
  public void close() {
    probes.stop();
  }
}
