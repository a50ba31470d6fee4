package dev.starling.speaker.source.deadnode;

import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.Problem;
import dev.starling.membership.View;
import dev.starling.netfilter.Conntrack;
import dev.starling.speaker.config.KubernetesSection;
import dev.starling.speaker.config.SpeakerSettings;
import dev.starling.speaker.connections.kernel.Upkeep;
import dev.starling.speaker.core.kernel.ConnectionRule;
import dev.starling.speaker.kube.deadnode.rules.Action;
import dev.starling.speaker.kube.deadnode.rules.AvoidedPods;
import dev.starling.speaker.kube.deadnode.rules.ProbeResult;
import dev.starling.speaker.kube.deadnode.rules.Scope;
import dev.starling.speaker.kube.deadnode.rules.SilentHosts;
import dev.starling.speaker.kube.inputs.CountedSlice;
import dev.starling.speaker.kube.model.KubeService;
import dev.starling.speaker.kube.model.Snapshot;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's flows away from the Pods of silent hosts. It drives {@link SilentHosts} on a
 * thread that starts when connections are kept. Other threads only leave their latest state.
 */
public final class DeadPods implements Membership.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(DeadPods.class);

  private record Result(Action.Probe probe, ProbeResult result) {}

  private final String node;
  private final Upkeep upkeep = new Upkeep("dead-pods");
  private final SilentHosts hosts = new SilentHosts();
  private final PodRules rules;
  private final Set<Long> suspected = ConcurrentHashMap.newKeySet();
  private final Queue<Result> results = new ConcurrentLinkedQueue<>();
  private volatile Set<Long> members = Set.of();
  private volatile Map<String, List<ServiceIp>> expected = Map.of();
  private volatile Supplier<List<CountedSlice>> slices = List::of;
  private volatile List<Problem> problems = List.of();
  private volatile Collection<KubeService> services = List.of();
  private volatile Map<ServiceIp, ConnectionRule> planned = Map.of();
  private volatile boolean resetsByDefault;
  private volatile boolean enabled;
  private Upkeep.@Nullable Keeper task;
  private boolean started;
  private boolean warm;

  /**
   * Starts nothing yet.
   *
   * @param prompt takes a node, and the connections to its Pods whose clients still wait
   */
  public DeadPods(
      String node, String cluster, BiConsumer<String, List<Conntrack.Connection>> prompt) {
    this.node = node;
    rules = new PodRules(cluster, new PodFlows(this::resets, prompt));
  }

  /** Supplies the probes. {@code connected} tests this node's own port, and may block briefly. */
  public synchronized void prepare(HostProber prober, BooleanSupplier connected) {
    task =
        new Upkeep.Keeper() {
          @Override
          public long apply() throws IOException {
            return TimeUnit.MILLISECONDS.toNanos(turn(prober, connected));
          }

          @Override
          public void close() {
            rules.close();
          }
        };
    enable(enabled);
  }

  /** Takes the settings, and the plan's rules for connections. */
  public void configure(SpeakerSettings config, Map<ServiceIp, ConnectionRule> connections) {
    planned = connections;
    resetsByDefault = config.connections().reset();
    KubernetesSection kubernetes = config.kubernetes();
    enable(
        kubernetes != null
            && kubernetes.avoidDeadPods()
            && (config.keepsConnections() || !connections.isEmpty()));
  }

  /** A load balancer's IP follows its own rule, and has none if its annotations turn all off. */
  private Predicate<ServiceIp> resets() {
    Set<ServiceIp> balancers =
        services.stream()
            .flatMap(it -> it.ingress().stream())
            .flatMap(it -> Stream.ofNullable(ServiceIp.parse(it)))
            .collect(Collectors.toSet());
    return ip ->
        Optional.ofNullable(planned.get(ip))
            .map(ConnectionRule::reset)
            .orElse(resetsByDefault && !balancers.contains(ip));
  }

  private synchronized void enable(boolean on) {
    if (on != enabled) {
      enabled = on;
      upkeep.wake();
    }
    if (on && !started && task != null) {
      started = true;
      upkeep.start(task);
    }
  }

  /** Takes a snapshot from the API server, and the source of the slices that it leaves out. */
  public void snapshot(Snapshot snapshot, Supplier<List<CountedSlice>> allSlices) {
    slices = allSlices;
    services = snapshot.services().values();
    Map<String, List<ServiceIp>> next = Scope.nodesOf(snapshot);
    next.remove(node);
    if (!next.equals(expected)) {
      expected = next;
      upkeep.wake();
    }
  }

  @Override
  public void viewInstalled(View view, long nanos) {
    members = view.members().stream().map(MemberId::node).collect(Collectors.toSet());
    suspected.clear();
    upkeep.wake();
  }

  @Override
  public void suspected(MemberId member, long lastHeardNanos, boolean silent, long nanos) {
    suspected.add(member.node());
    upkeep.wake();
  }

  @Override
  public void unsuspected(MemberId member, long nanos) {
    suspected.remove(member.node());
    upkeep.wake();
  }

  @Override
  public void messageReceived(MemberId from, byte[] payload, long nanos) {}

  @Override
  public void outsiderHeard(Membership.Outsider outsider, long nanos) {}

  public List<Problem> problems() {
    return switch (upkeep.failure()) {
      case null -> problems;
      case IOException e -> List.of(DeadNodeProblems.notAvoided(PodRules.refusal(e)));
      case Exception e -> List.of(DeadNodeProblems.notAvoided("of an internal error: " + e));
    };
  }

  private long turn(HostProber prober, BooleanSupplier connected) throws IOException {
    Set<Long> doubted = Set.copyOf(suspected);
    Set<Long> view = members;
    // Without a view this may be a second speaker, and the host belongs to the first.
    if (view.isEmpty()) {
      return Long.MAX_VALUE;
    }
    boolean works = enabled && rules.isPossible(expected.values(), System.nanoTime());
    hosts.expect(expected, System.nanoTime());
    hosts.observe(
        it -> !works || view.contains(MemberId.hash(it)),
        it -> works && doubted.contains(MemberId.hash(it)));
    for (Result each = results.poll(); each != null; each = results.poll()) {
      boolean trusted =
          view.stream().filter(it -> !doubted.contains(it)).count() > 1
              || each.result.answered() != null
              || connected.getAsBoolean();
      hosts.probed(each.probe, each.result, trusted, System.nanoTime());
    }
    if (works && !warm) {
      warm = true;
      // The first death is not to wait for the JVM to load this code.
      var _ = new AvoidedPods().select(slices.get(), expected, System.nanoTime());
    }
    if (works) {
      hosts.nextProbe(System.nanoTime()).ifPresent(probe -> send(probe, prober));
    }
    long restMillis = rules.apply(hosts, slices, System.nanoTime());
    problems =
        enabled ? DeadNodeProblems.ofAvoidance(rules.obstacle(), hosts.unprobed()) : List.of();
    return works ? Math.min(restMillis, hosts.restMillis(System.nanoTime())) : restMillis;
  }

  private void send(Action.Probe probe, HostProber prober) {
    Runnable work =
        () -> {
          try {
            results.add(new Result(probe, prober.probe(probe.addresses(), 1)));
          } catch (InterruptedException | RuntimeException e) {
            LOG.warn("cannot probe {}", probe.node(), e);
            results.add(new Result(probe, new ProbeResult(Set.of(), null)));
          }
          upkeep.wake();
        };
    Thread.ofVirtual().name("dead-pods-probe").start(work);
  }

  /** Leaves avoided addresses to expire, which bridges a restart. */
  public void close() throws InterruptedException {
    upkeep.close();
  }
}
