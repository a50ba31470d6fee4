package dev.starling.speaker.source.kubernetes;

import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.NetlinkRefusedException;
import dev.starling.core.announce.l2.ReservedAddresses;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.pipeline.ClusterPlanner.Pings;
import dev.starling.kube.plan.PingPlan;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.PingTable;
import dev.starling.speaker.connections.kernel.Upkeep;
import dev.starling.speaker.routine.Routine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that keeps the {@link PingTable}s in step with the plan. */
final class PingWorker implements Upkeep.Keeper {
  private static final Logger LOG = LoggerFactory.getLogger(PingWorker.class);

  /** The IPs outlast a stalled or restarting speaker, but not one that never returns. */
  private static final Duration LIFETIME = Duration.ofMinutes(5);

  private static final long RENEW_MILLIS = 60_000;

  private final Upkeep upkeep = new Upkeep("ping");
  private List<Table> tables = List.of();
  private Supplier<List<ReservedAddresses.Withheld>> reserved = List::of;
  private volatile Pings wanted = new Pings(PingPlan.NONE, List.of(), Duration.ZERO);

  void want(Pings next) {
    if (!next.equals(wanted)) {
      wanted = next;
      upkeep.wake();
    }
  }

  /** Call it after the first plan, or it removes the tables of the previous speaker. */
  void start(String cluster, Supplier<List<ReservedAddresses.Withheld>> withheld) {
    reserved = withheld;
    tables = Stream.of(Family.values()).map(it -> new Table(cluster, it)).toList();
    upkeep.start(this);
  }

  /* A listener for repairs would make the kernel describe each rule that kube-proxy writes. */
  @Override
  public long apply() throws IOException {
    Pings now = wanted;
    try {
      tables.getFirst().keep(now, reserved.get());
    } finally {
      tables.getLast().keep(now, reserved.get());
    }
    return now.plan().sources().isEmpty() ? Routine.UNTIL_WOKEN : Upkeep.VERIFY_NANOS;
  }

  /** Old rules may allow too many sources. */
  @Override
  public void refused() {
    tables.stream().filter(it -> it.inputs.isEmpty()).forEach(Table::remove);
  }

  @Override
  public void close() {
    tables.forEach(it -> it.table.close());
  }

  List<Problem> problems() {
    List<Problem> all = new ArrayList<>();
    Stream.ofNullable(upkeep.failure()).map(PingWorker::refusal).forEach(all::add);
    List<ObjectName> beyond = wanted.plan().beyondLimit();
    if (!beyond.isEmpty()) {
      all.add(
          ProblemCode.PING_RANGES_EXCEEDED.of(
              "%s answers no ping, because the Services have over %s source ranges in all."
                  .formatted(beyond.getFirst(), PingPlan.RANGES_MAX),
              "Merge entries of loadBalancerSourceRanges."));
    }
    return all;
  }

  void end() throws InterruptedException {
    upkeep.close();
  }

  private static Problem refusal(Exception e) {
    boolean denied = e instanceof NetlinkRefusedException it && it.errno == NetlinkException.EPERM;
    return ProblemCode.PING_NOT_ANSWERED.of(
        "Service IPs answer no ping on this node, because "
            + (denied
                ? "the speaker lacks NET_ADMIN."
                : "the rules failed: " + e.getMessage() + "."),
        (denied
                ? "Grant NET_ADMIN"
                : "Use a kernel with nft_limit, nft_nat, nft_redir and conntrack zones")
            + ", or set kubernetes.ping: false.");
  }

  /** Keeps the table of one family, so that a kernel without the other still answers. */
  private static final class Table {
    private final Family family;
    private final PingTable table;
    private List<Object> inputs = List.of();
    private boolean installed;
    private long dueNanos = Instants.NEVER;

    Table(String cluster, Family family) {
      this.family = family;
      table = new PingTable(cluster, family);
    }

    void keep(Pings now, List<ReservedAddresses.Withheld> reserved) throws IOException {
      List<Object> next = List.of(now, reserved);
      if (!next.equals(inputs)
          || Instants.hasCome(dueNanos, System.nanoTime())
          || (installed && !table.checkIntact())) {
        inputs = List.of();
        write(now, reserved);
        inputs = next;
        dueNanos = Instants.after(System.nanoTime(), RENEW_MILLIS);
      }
    }

    private void write(Pings now, List<ReservedAddresses.Withheld> reserved) throws IOException {
      Map<ServiceIp, Set<Subnet>> sources = new HashMap<>(now.plan().sources());
      sources.keySet().removeIf(ip -> Family.of(ip) != family);
      reserved.forEach(it -> sources.remove(it.ip()));
      if (sources.isEmpty()) {
        remove();
        return;
      }
      ServiceIp node =
          now.node().stream()
              .filter(it -> Family.of(it) == family && !it.address().isLinkLocalAddress())
              .findFirst()
              .orElse(null);
      table.write(sources, node, LIFETIME.plus(now.restartGrace()));
      installed = true;
    }

    private void remove() {
      installed = false;
      try {
        table.remove();
      } catch (IOException e) {
        // This is normal without NET_ADMIN.
        LOG.debug("cannot remove the table for ping: {}", e.getMessage());
      }
    }
  }
}
