package dev.starling.speaker.report.overview;

import dev.starling.core.SpeakerStatus;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.speaker.report.overview.peers.PeerExchange;
import dev.starling.speaker.serve.http.BadRequest;
import dev.starling.speaker.serve.http.HttpReply;
import dev.starling.speaker.serve.http.HttpRoute;
import dev.starling.speaker.serve.http.Query;
import dev.starling.status.StatusFeatures;
import dev.starling.status.cluster.ClusterAssembler;
import dev.starling.status.cluster.ClusterState;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.IpPage;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.cluster.PeerReport;
import dev.starling.status.cluster.Simulation;
import dev.starling.status.cluster.Verdict;
import dev.starling.status.json.Json;
import dev.starling.status.node.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the cluster's overview. All clients share one state, which is renewed at most five times a
 * second, so ten pages cost the event loop no more than one.
 */
public final class Overview {
  /**
   * The wait for the loop. It leaves time for the peers before the page and the commands give up.
   */
  public static final Duration LONG_WAIT = Duration.ofSeconds(3);

  /** The wait for the loop where a peer waits too, or where a second wait has gone before. */
  public static final Duration SHORT_WAIT = Duration.ofMillis(500);

  /** A wait for the peers' reports that is long enough to miss a failover. */
  private static final long SLOW_NANOS = 100_000_000L;

  private static final long FRESH_NANOS = 200_000_000L;

  /** The overview takes at most a tenth of a core, as long as it stays under a second old. */
  private static final int REST_FACTOR = 10;

  private static final long FRESH_MAX_NANOS = 450_000_000L;
  private static final int NAMES_MAX = 20;

  private final MemberId self;
  private final Function<Duration, @Nullable ElectionSnapshot> election;
  private final Function<SpeakerStatus, NodeStatus> status;
  private final PeerExchange peers;
  private final OwnReport report;
  private final Object simulating = new Object();
  private final LoopCache<Cached> cache = new LoopCache<>(System::nanoTime, this::read);

  private record Cached(
      ClusterAssembler assembler, ClusterState state, Verdict verdict, HttpReply cluster) {}

  /** {@code election} returns null if the event loop does not answer within the given time. */
  public Overview(
      MemberId self,
      Function<Duration, @Nullable ElectionSnapshot> election,
      Function<SpeakerStatus, NodeStatus> status,
      OwnReport report,
      PeerExchange peers) {
    this.self = self;
    this.election = election;
    this.status = status;
    this.report = report;
    this.peers = peers;
  }

  /** Starts to answer the other members, through {@code send}. */
  public void start(String node, BiConsumer<MemberId, byte[]> send) {
    peers.start(
        new PeerExchange.Local(
            self,
            node,
            send,
            () -> election.apply(SHORT_WAIT),
            snapshot -> report.of(status.apply(snapshot.status()), snapshot),
            this::invalidate));
  }

  /** Returns the HTTP routes, by path. */
  public Map<String, HttpRoute> routes() {
    return Map.of(
        "/api/cluster", _ -> answer(Cached::cluster),
        "/api/ips", query -> answer(now -> ips(now.state(), query)),
        "/api/simulate", query -> answer(now -> simulate(now.state(), query)));
  }

  /** Asks the members, and returns the IPs that none of them announces. */
  public Set<ServiceIp> unannounced() {
    Cached now = cache.get();
    return now == null ? Set.of() : now.state().ips().unannounced();
  }

  /** Returns the verdict of {@code /api/cluster}, or null if the event loop does not answer. */
  public @Nullable Verdict verdict() {
    Cached now = cache.get();
    return now == null ? null : now.verdict();
  }

  private static HttpReply ips(ClusterState state, Query query) {
    int offset = query.number("offset", 0, 1_000_000);
    int limit = query.number("limit", IpPage.LIMIT_DEFAULT, IpPage.LIMIT_MAX);
    var filter =
        new IpPage.Filter(
            query.get("q"), query.get("service"), query.get("node"), query.flag("problem"));
    return HttpReply.json(Json.bytes(IpPage.of(state, offset, limit, filter)));
  }

  /* One at a time: the lists of 5,000 IPs take megabytes until they are written. */
  private HttpReply simulate(ClusterState state, Query query) {
    SortedSet<String> down = nodes(state, query.get("down"));
    boolean drain = query.flag("drain");
    int limit = query.number("limit", Simulation.LIMIT_DEFAULT, Simulation.LIMIT_MAX);
    synchronized (simulating) {
      return HttpReply.json(Json.bytes(Simulation.of(state, down, drain, limit)));
    }
  }

  private static SortedSet<String> nodes(ClusterState state, String list) {
    List<String> known = state.nodes().stream().map(ClusterState.Node::name).toList();
    SortedSet<String> names = new TreeSet<>(List.of(list.split("[,\\s]+", -1)));
    names.remove("");
    String offer =
        String.join(", ", known.stream().limit(NAMES_MAX).toList())
            + (known.size() > NAMES_MAX ? ", ..." : "");
    if (names.isEmpty()) {
      throw new BadRequest("name the nodes that go down; the cluster has " + offer);
    }
    for (String name : names) {
      if (!known.contains(name)) {
        throw new BadRequest("there is no node '" + name + "'; the cluster has " + offer);
      }
    }
    return names;
  }

  /** Has the next request read the state again. */
  public void invalidate() {
    cache.clear();
  }

  private HttpReply answer(Function<Cached, HttpReply> route) {
    Cached now = cache.get();
    return now == null ? HttpReply.loopIsLate() : route.apply(now);
  }

  private LoopCache.@Nullable Reading<Cached> read(@Nullable Cached last) {
    ElectionSnapshot first = election.apply(LONG_WAIT);
    if (first == null) {
      return null;
    }
    long askedNanos = System.nanoTime();
    Map<MemberId, PeerReport> received = peers.reports(PeerExchange.peers(first, self));
    // A peer that keeps this speaker waiting may have failed, and its IPs may have moved by now.
    ElectionSnapshot snapshot =
        System.nanoTime() - askedNanos > SLOW_NANOS
            ? Objects.requireNonNullElse(election.apply(SHORT_WAIT), first)
            : first;
    long began = System.nanoTime();
    Instant time = Instant.now();
    NodeStatus local = status.apply(snapshot.status());
    Map<String, PeerReport> reports = new HashMap<>();
    snapshot
        .reporters()
        .forEach(each -> reports.compute(each.node(), (_, _) -> received.get(each.member())));
    var own = new NodeReport.Stamped(report.of(local, snapshot), 0, time.toEpochMilli());
    reports.put(snapshot.status().node(), new PeerReport(own, began, 0L));
    ClusterAssembler assembler =
        last == null ? new ClusterAssembler(StatusFeatures.ALL) : last.assembler();
    ClusterState state =
        assembler.assemble(
            snapshot,
            local.membership(),
            local.connections().drains(),
            local.features(),
            reports,
            report.routes(),
            peers.failovers(began),
            time);
    ClusterStatus whole = ClusterStatus.of(state, peers.awaitsHistory(), peers.dropped());
    HttpReply cluster = HttpReply.json(Json.bytes(whole));
    long restNanos = (System.nanoTime() - began) * REST_FACTOR;
    return new LoopCache.Reading<>(
        new Cached(assembler, state, whole.verdict(), cluster),
        snapshot.status().atNanos(),
        Math.clamp(restNanos, FRESH_NANOS, FRESH_MAX_NANOS));
  }
}
