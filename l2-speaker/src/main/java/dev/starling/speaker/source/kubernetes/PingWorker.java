package dev.starling.speaker.source.kubernetes;

import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.RefusedException;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.membership.Problem;
import dev.starling.membership.ProblemCode;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.PingTable;
import dev.starling.speaker.connections.kernel.Routine;
import dev.starling.speaker.core.l2.ReservedAddresses;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.kube.model.ObjectName;
import dev.starling.speaker.kube.plan.PingPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that keeps the {@link PingTable}s in step with the plan. */
final class PingWorker {
  private static final Logger LOG = LoggerFactory.getLogger(PingWorker.class);

  /** The IPs outlast a stalled or restarting speaker, but not one that never returns. */
  private static final Duration LIFETIME = Duration.ofMinutes(5);

  private static final long RENEW_MILLIS = 60_000;
  private static final long RETRY_MILLIS = 5_000;
  private static final Duration CHECK_PERIOD = Duration.ofSeconds(1);
  private static final Duration END_LIMIT = Duration.ofMillis(500);

  /** A plan, and this node's addresses in the order of preference. */
  record Wanted(PingPlan plan, List<ServiceIp> node, Duration restartGrace) {}

  private final Routine routine = new Routine();
  private volatile List<Keeper> keepers = List.of();
  private volatile Wanted wanted = new Wanted(PingPlan.NONE, List.of(), Duration.ZERO);
  private volatile boolean leavesTables;

  void want(Wanted next) {
    if (!next.equals(wanted)) {
      wanted = next;
      routine.wake();
    }
  }

  /** Call it after the first plan, or it removes the tables of the previous speaker. */
  void start(String cluster, Supplier<List<ReservedAddresses.Withheld>> reserved) {
    keepers = Stream.of(Family.values()).map(it -> new Keeper(cluster, it)).toList();
    routine.start("ping", () -> turn(reserved.get()), () -> keepers.forEach(Keeper::close));
  }

  private long turn(List<ReservedAddresses.Withheld> reserved) {
    Wanted now = wanted;
    keepers.forEach(it -> it.keep(now, reserved));
    return now.plan.sources().isEmpty() ? Routine.UNTIL_WOKEN : CHECK_PERIOD.toNanos();
  }

  List<Problem> problems() {
    List<Problem> all = new ArrayList<>();
    keepers.stream().flatMap(it -> Stream.ofNullable(it.problem)).limit(1).forEach(all::add);
    List<ObjectName> beyond = wanted.plan.beyondLimit();
    if (!beyond.isEmpty()) {
      all.add(
          ProblemCode.PING_RANGES_EXCEEDED.of(
              "%s answers no ping, because the Services have over %s source ranges in all."
                  .formatted(beyond.getFirst(), PingPlan.RANGES_MAX),
              "Merge entries of loadBalancerSourceRanges."));
    }
    return all;
  }

  void end(boolean leaveTables) throws InterruptedException {
    leavesTables = leaveTables;
    routine.stop();
    if (!keepers.isEmpty() && !routine.awaitEnd(END_LIMIT)) {
      LOG.warn("the nftables table for ping may remain; its IPs will expire");
    }
  }

  private static Problem refusal(Exception e) {
    boolean denied = e instanceof RefusedException it && it.errno == NetlinkException.EPERM;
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
  private final class Keeper {
    private final Family family;
    private final PingTable table;
    private List<Object> inputs = List.of();
    private boolean installed;
    private long dueNanos = Instants.NEVER;
    private volatile @Nullable Problem problem;

    Keeper(String cluster, Family family) {
      this.family = family;
      table = new PingTable(cluster, family);
    }

    void keep(Wanted now, List<ReservedAddresses.Withheld> reserved) {
      List<Object> next = List.of(now, reserved);
      try {
        if (!next.equals(inputs)
            || Instants.hasCome(dueNanos, System.nanoTime())
            || (installed && !table.isIntact())) {
          inputs = next;
          write(now, reserved);
          problem = null;
          dueNanos = Instants.after(System.nanoTime(), RENEW_MILLIS);
        }
      } catch (IOException | RuntimeException e) {
        // An uncaught exception would end the speaker, and old rules may allow too many sources.
        remove();
        problem = refusal(e);
        dueNanos = Instants.after(System.nanoTime(), RETRY_MILLIS);
      }
    }

    private void write(Wanted now, List<ReservedAddresses.Withheld> reserved) throws IOException {
      Map<ServiceIp, Set<Subnet>> sources = new HashMap<>(now.plan.sources());
      sources.keySet().removeIf(ip -> Family.of(ip) != family);
      reserved.forEach(it -> sources.remove(it.ip()));
      if (sources.isEmpty()) {
        remove();
        return;
      }
      ServiceIp node =
          now.node.stream()
              .filter(it -> Family.of(it) == family && !it.address().isLinkLocalAddress())
              .findFirst()
              .orElse(null);
      table.write(sources, node, LIFETIME.plus(now.restartGrace));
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

    void close() {
      if (!leavesTables) {
        remove();
      }
      table.close();
    }
  }
}
