package dev.starling.speaker.feature.balance;

import dev.starling.core.connections.balance.BalanceProblem;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.balance.buckets.BucketHashing;
import dev.starling.core.connections.balance.buckets.BucketReport;
import dev.starling.core.connections.balance.buckets.BucketRequest;
import dev.starling.core.connections.balance.buckets.BucketTable;
import dev.starling.core.connections.balance.buckets.BucketTable.Target;
import dev.starling.core.connections.balance.buckets.Handshake;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.ServiceFlows;
import dev.starling.netfilter.balance.BalanceTable;
import dev.starling.netfilter.balance.Buckets;
import dev.starling.netfilter.balance.SampledFlow;
import dev.starling.speaker.connections.kernel.Upkeep;
import dev.starling.speaker.routine.Routine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that keeps the bucket tables as the core wants them. */
final class Divider implements Upkeep.Keeper {
  private static final Logger LOG = LoggerFactory.getLogger(Divider.class);
  private static final long COPY_NANOS = 1_000_000_000L;

  /** A client has at least this long to complete its handshake. */
  private static final long SAMPLE_NANOS = 800_000_000L;

  /** Copying the sessions takes a fiftieth of a core at most. */
  private static final int COST_FACTOR = 50;

  private record Wish(BucketRequest.Divide request, long madeNanos) {
    /** Whether sessions are still being found away from their buckets. */
    boolean searches() {
      return request.tables().keySet().stream()
          .anyMatch(it -> it.search() != null && it.search().open());
    }
  }

  private record Hashed(BucketTable table, BucketHashing hashing) implements Buckets {
    @Override
    public String link() {
      return table.link();
    }

    @Override
    public boolean byClient() {
      return table.byClient();
    }

    @Override
    public List<@Nullable ServiceIp> gateways() {
      List<@Nullable ServiceIp> gateways = new ArrayList<>();
      hashing.serversOf(table).forEach(server -> gateways.add(server.address()));
      return gateways;
    }

    @Override
    public boolean serves() {
      return table.serves();
    }

    @Override
    public @Nullable Search search() {
      BucketTable.Search search = table.search();
      return search == null ? null : new Search(search.next(), search.hops(), search.open());
    }
  }

  final Upkeep upkeep = new Upkeep("balance");

  private final BucketHashing hashing = new BucketHashing();
  private final BalanceTable table;
  private final BooleanSupplier hasPort;
  private final Consumer<KernelReport> reports;
  private volatile @Nullable Wish wish;
  private volatile boolean refused;
  private @Nullable Wish written;
  private Map<BucketTable, Set<Target>> copied = Map.of();
  private long copyNanos = System.nanoTime();
  private long sampleNanos = System.nanoTime();

  Divider(String cluster, BooleanSupplier hasPort, Consumer<KernelReport> reports) {
    table = new BalanceTable(cluster, BucketTable::idleTime);
    this.hasPort = hasPort;
    this.reports = reports;
  }

  void divide(BucketRequest.Divide request) {
    wish = new Wish(request, System.nanoTime());
    upkeep.wake();
  }

  /** Has the tables checked, if the core wants any. */
  void verify() {
    Wish current = wish;
    if (current != null && !current.request.tables().isEmpty()) {
      upkeep.wake();
    }
  }

  List<Problem> problems() {
    Exception failure = upkeep.failure();
    return failure == null || !refused
        ? List.of()
        : List.of(
            BalanceProblem.BALANCE_RULES_REFUSED.of(
                "this node serves its balanced IPs alone: the kernel refuses the table "
                    + table.name()
                    + ": "
                    + failure.getMessage(),
                "run 'modprobe nft_hash' on the host, or for a container on its hypervisor, and see"
                    + " whether another program changes that table: 'nft list ruleset'"));
  }

  @Override
  public long apply() throws IOException {
    Wish next = wish;
    if (next == null || !hasPort.getAsBoolean()) {
      return Routine.UNTIL_WOKEN;
    }
    if (!next.equals(written) || !table.checkIntact()) {
      if (written == null || !written.request.tables().equals(next.request.tables())) {
        // The samples of new tables begin with the first read.
        sampleNanos = System.nanoTime();
      }
      written = null;
      write(next);
      written = next;
      reports.accept(new BucketReport.TablesWritten(next.request));
    }
    copySessionsIfDue(next);
    sampleIfDue(next);
    setRefused(false);
    return Routine.UNTIL_WOKEN;
  }

  @Override
  public void refused() {
    // A host without nf_tables has no table to remove.
    setRefused(!Objects.requireNonNull(wish).request.tables().isEmpty());
    removeStale();
  }

  private void setRefused(boolean next) {
    if (refused != next) {
      refused = next;
      reports.accept(new BucketReport.Divided(!next));
    }
  }

  @Override
  public void close() {
    table.close();
  }

  /* While there are tables, the forwarder wakes this thread every second. */
  private void copySessionsIfDue(Wish current) throws IOException {
    long began = System.nanoTime();
    if (began - copyNanos >= 0 || !current.request.tables().equals(copied)) {
      copied = current.request.tables();
      table.copySessions();
      long rest = current.searches() ? COPY_NANOS : 10 * COPY_NANOS;
      copyNanos = began + Math.max(rest, COST_FACTOR * (System.nanoTime() - began));
    }
  }

  private void sampleIfDue(Wish current) throws IOException {
    if (System.nanoTime() - sampleNanos < 0) {
      return;
    }
    List<SampledFlow> flows = table.sample();
    sampleNanos = System.nanoTime() + SAMPLE_NANOS;
    if (flows.isEmpty()) {
      return;
    }
    Map<Target, List<BucketTable>> byTarget = new HashMap<>();
    for (var each : current.request.tables().entrySet()) {
      for (Target target : each.getValue()) {
        byTarget.computeIfAbsent(target, _ -> new ArrayList<>()).add(each.getKey());
      }
    }
    Map<BucketTable, List<BucketTable.Server>> servers = new HashMap<>();
    List<Handshake> handshakes = new ArrayList<>();
    for (SampledFlow flow : flows) {
      List<BucketTable> ofAllPorts = byTarget.getOrDefault(new Target(flow.ip(), null), List.of());
      var target = new Target(flow.ip(), new Balance.Port(false, flow.port()));
      Set<String> nodes = new HashSet<>();
      for (BucketTable each : byTarget.getOrDefault(target, ofAllPorts)) {
        int bucket = flow.bucket(each.byClient(), each.buckets());
        nodes.add(servers.computeIfAbsent(each, hashing::serversOf).get(bucket).node());
      }
      // The flow's link is unknown, so the tables of all links must agree.
      if (nodes.size() == 1) {
        String node = nodes.iterator().next();
        handshakes.add(
            new Handshake(
                flow.client(), flow.clientPort(), flow.ip(), flow.port(), node, flow.continued()));
      }
    }
    reports.accept(new BucketReport.Handshakes(handshakes));
  }

  private void write(Wish next) throws IOException {
    Map<Buckets, Set<ServiceFlows>> all = new HashMap<>();
    next.request
        .tables()
        .forEach(
            (buckets, targets) ->
                all.put(
                    new Hashed(buckets, hashing),
                    targets.stream().map(Divider::flowsOf).collect(Collectors.toSet())));
    Duration lifetime = Duration.ofSeconds(next.request.lifetimeSeconds());
    table.write(
        all, next.request.ttlMax(), lifetime.minusNanos(System.nanoTime() - next.madeNanos));
  }

  private static ServiceFlows flowsOf(Target target) {
    Balance.Port port = target.port();
    return new ServiceFlows(
        target.ip(), port != null && port.udp(), port == null ? 0 : port.number());
  }

  /* The last tables may lead to a node that has failed since. */
  private void removeStale() {
    written = null;
    try {
      table.write(Map.of(), 0, Duration.ZERO);
    } catch (IOException e) {
      LOG.debug("cannot remove the table {}: {}", table.name(), e.getMessage());
    }
  }
}
