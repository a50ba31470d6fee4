package dev.starling.speaker.hostprobe;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.step.hosts.ProbeOrder;
import dev.starling.core.step.hosts.ProbeSchedule;
import dev.starling.core.step.hosts.ProbeTally;
import dev.starling.core.step.hosts.ProbeTarget;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.HostProber;
import dev.starling.speaker.routine.Routine;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executes {@link Effect.ProbeHosts}: one thread that runs the {@link ProbeSchedule} on sockets of
 * its own. It reads them itself before each verdict, so a reply that a busy loop or capture thread
 * has not seen yet is no miss. It also works on links that the speaker does not capture, as with
 * BGP alone. Other threads have a single host probed by {@link #ask}.
 */
public final class HostProbes {
  /** The sockets stay open for the next late heartbeat, because a close blocks for milliseconds. */
  private static final long IDLE_NANOS = 60_000_000_000L;

  /** What other edges know of this host's network. The probes' thread calls it. */
  public interface Network {
    Optional<ProbingCard> card(String link);

    /** Returns the address of a peer in the settings. */
    Optional<InetAddress> peer(String node);

    /** Returns the neighbours on the link to which this host's rules pass packets. */
    List<ServiceIp> nextHops(String link);
  }

  private record Way(String link, boolean ipv6) {}

  /** One call of {@link #ask}. */
  private record Question(ProbeOrder order, int probes, CompletableFuture<Boolean> answer) {
    /** The reply to a broadcast may be a switch's, so it is no answer. */
    void observe(ProbeTally seen) {
      if (seen.replies() > (order.knownMac() == null ? 1 : 0)) {
        answer.complete(true);
      } else if (seen.misses() >= probes) {
        answer.complete(false);
      }
    }
  }

  /** By the id of the order. These are negative, and those of the core positive. */
  private final Map<Long, Question> questions = new ConcurrentHashMap<>();

  private final AtomicLong lastQuestion = new AtomicLong();
  private final Routine routine = new Routine();
  private final ProbeSchedule schedule = new ProbeSchedule();
  private final Map<Way, HostProbeSockets> sockets = new HashMap<>();
  private final Set<Long> missing = new HashSet<>();
  private final Network network;
  private final HostProber.Opener opener;
  private final Consumer<Event.HostsProbed> results;
  private Optional<HostProber> routed = Optional.empty();
  private volatile List<ProbeOrder> orders = List.of();
  private List<ProbeOrder> scheduled = List.of();
  private long busyNanos;

  /**
   * Creates an edge without a thread.
   *
   * @param opener opens the socket for the echoes to the peers' addresses
   * @param results may drop an event if the queue is busy
   */
  public HostProbes(
      Network network, HostProber.Opener opener, Consumer<Event.HostsProbed> results) {
    this.network = network;
    this.opener = opener;
    this.results = results;
  }

  public void start() {
    routine.start("host-probes", this::turn, this::closeSockets);
  }

  /** Hands the orders over. */
  public void order(Effect.ProbeHosts next) {
    orders = next.orders();
    routine.wake();
  }

  /**
   * Probes a host until it answers, or has missed so many probes, and returns whether it has
   * answered. The result stays open while no probe can be sent, so the caller cancels it in the
   * end.
   */
  public CompletableFuture<Boolean> ask(
      String link, ServiceIp ip, @Nullable MacAddress knownMac, Duration wait, int probes) {
    var order =
        new ProbeOrder(
            lastQuestion.decrementAndGet(),
            new ProbeTarget.OnLink(link, ip, /* macs= */ null, ProbeTarget.Proof.SAME_CARD),
            new ProbeOrder.Pace(wait.toNanos(), wait.toNanos()),
            knownMac);
    var question = new Question(order, probes, new CompletableFuture<>());
    questions.put(order.id(), question);
    routine.wake();
    return question.answer;
  }

  public void stop() {
    routine.stop();
  }

  /** Returns the time until the next turn. */
  private long turn() {
    long now = System.nanoTime();
    List<ProbeOrder> current = schedule(now);
    if (current.isEmpty()) {
      return rest(now);
    }
    busyNanos = now;
    sockets.forEach(
        (way, open) ->
            open.read((ip, mac) -> schedule.replied(way.link, ip, mac), schedule::echoed));
    routed.ifPresent(open -> open.read(schedule::echoed));
    Map<Long, ProbeTally> news = schedule.judge(now);
    if (news.entrySet().removeIf(it -> answerQuestion(it.getKey(), it.getValue()))) {
      current = schedule(now);
    }
    for (ProbeSchedule.Probe probe : schedule.due(now)) {
      if (send(probe)) {
        schedule.sent(probe, System.nanoTime());
      }
    }
    if (!news.isEmpty()) {
      results.accept(new Event.HostsProbed(news));
      resolveNextHops(current, news);
    }
    return schedule.deadlineNanos() - System.nanoTime();
  }

  /** Passes the core's orders and the open questions to the schedule, and returns them. */
  private List<ProbeOrder> schedule(long nowNanos) {
    List<ProbeOrder> all = orders;
    if (!questions.isEmpty()) {
      questions.values().removeIf(it -> it.answer.isDone());
      all = Stream.concat(all.stream(), questions.values().stream().map(Question::order)).toList();
    }
    if (!all.equals(scheduled)) {
      scheduled = all;
      schedule.order(all, nowNanos);
      missing.retainAll(all.stream().map(ProbeOrder::id).toList());
    }
    return all;
  }

  /** Returns false if the result is for the core. */
  private boolean answerQuestion(long id, ProbeTally seen) {
    Question question = questions.get(id);
    if (question != null) {
      question.observe(seen);
    }
    return question != null;
  }

  private long rest(long nowNanos) {
    if (Instants.hasCome(busyNanos + IDLE_NANOS, nowNanos)) {
      closeSockets();
    }
    return sockets.isEmpty() && routed.isEmpty()
        ? Routine.UNTIL_WOKEN
        : busyNanos + IDLE_NANOS - nowNanos;
  }

  /** Returns whether the lack of a reply counts as a miss. */
  private boolean send(ProbeSchedule.Probe probe) {
    return switch (probe.target()) {
      case ProbeTarget.Routed(String node) -> ping(node, probe.id());
      // A link that has vanished is like one that is down. The readers judge their own links.
      case ProbeTarget.OnLink on ->
          network.card(on.link()).map(card -> solicit(card, on, probe)).orElse(true);
    };
  }

  private boolean ping(String node, long number) {
    routed = routed.or(opener::open);
    routed.ifPresent(open -> network.peer(node).ifPresent(host -> open.send(host, number)));
    return routed.isPresent();
  }

  private boolean solicit(ProbingCard card, ProbeTarget.OnLink on, ProbeSchedule.Probe probe) {
    HostProbeSockets open = socketsFor(on.link(), card, on.ip());
    if (on.proof() == ProbeTarget.Proof.ANY_CARD_OR_ECHO) {
      open.ping(on.ip(), probe.id());
    }
    boolean sent = false;
    for (int copy = 0; copy < probe.copies(); copy++) {
      sent |= open.solicit(on.ip(), probe.to());
    }
    return sent;
  }

  /**
   * When a host answers again, packets for it may wait in the kernel, which asks for their next hop
   * only each second. The replies to these requests release them at once.
   */
  private void resolveNextHops(List<ProbeOrder> current, Map<Long, ProbeTally> news) {
    for (ProbeOrder order : current) {
      ProbeTally seen = news.get(order.id());
      if (seen != null && seen.misses() > 0) {
        missing.add(order.id());
      } else if (seen != null
          && missing.remove(order.id())
          && order.target() instanceof ProbeTarget.OnLink on) {
        network.card(on.link()).ifPresent(card -> resolveNextHops(on.link(), card));
      }
    }
  }

  private void resolveNextHops(String link, ProbingCard card) {
    for (ServiceIp hop : network.nextHops(link)) {
      var _ = socketsFor(link, card, hop).solicit(hop, /* to= */ null);
    }
  }

  private HostProbeSockets socketsFor(String link, ProbingCard card, ServiceIp host) {
    var way = new Way(link, host.isIpv6());
    HostProbeSockets open = sockets.get(way);
    if (open == null || !open.card().equals(card)) {
      Optional.ofNullable(open).ifPresent(HostProbeSockets::close);
      open = new HostProbeSockets(card, way.ipv6, ThreadLocalRandom.current().nextLong());
      sockets.put(way, open);
    }
    return open;
  }

  private void closeSockets() {
    sockets.values().forEach(HostProbeSockets::close);
    sockets.clear();
    routed.ifPresent(HostProber::close);
    routed = Optional.empty();
  }
}
