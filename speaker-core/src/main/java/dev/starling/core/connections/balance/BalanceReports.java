package dev.starling.core.connections.balance;

import dev.starling.core.connections.balance.buckets.BalanceStatus;
import dev.starling.core.connections.balance.buckets.BalanceStatus.LeftOut;
import dev.starling.core.connections.balance.buckets.Handshake;
import dev.starling.core.connections.balance.buckets.SharesChanged;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells the operator about the <i>shares</i>, the nodes' parts of a balanced IP's new flows. It
 * logs their changes, and finds the lasting faults that cost a node its share.
 *
 * <p>Suppose that n3 lacks the setting, or has no route back to the clients. It gets no flows, and
 * the others serve every client, so nothing looks wrong until they are overloaded. This class
 * raises a problem that names n3 and the remedy. Each join leaves a node out for a moment too, so a
 * fault counts only after 10 s. See {@code
 * BalanceSimTest.aNodeWithoutNfTablesOrAReturnRouteGetsNoFlows}.
 */
final class BalanceReports {
  /** A join, a reload of all files or a change from the API server takes less. */
  private static final long LASTING_NANOS = 10_000_000_000L;

  private static final Problem FLOWS_TAKEN =
      BalanceProblem.BALANCE_FLOWS_TAKEN.of(
          "this node serves its balanced IPs alone: another program, such as IPVS, takes the"
              + " flows that it passes on",
          "use kube-proxy in mode nftables or iptables, or turn balance off; on a host, delete"
              + " the IP's services that 'ipvsadm -Ln' lists");

  private Map<ServiceIp, BalanceStatus> logged = Map.of();
  private final Map<Problem, Long> fromNanos = new LinkedHashMap<>();
  private List<Problem> problems = List.of();
  private long deadlineNanos = Instants.NEVER;

  /** Notes the first IP whose shares differ from the last ones. */
  void log(Map<ServiceIp, BalanceStatus> statuses, StepEffects out) {
    Map<ServiceIp, BalanceStatus> before = logged;
    logged = statuses;
    List<ServiceIp> changed =
        statuses.keySet().stream()
            .filter(ip -> differ(before.get(ip), Objects.requireNonNull(statuses.get(ip))))
            .sorted()
            .toList();
    if (!changed.isEmpty()) {
      BalanceStatus first = Objects.requireNonNull(statuses.get(changed.getFirst()));
      out.note(new SharesChanged(changed.getFirst().text(), changed.size(), first));
    }
  }

  private static boolean differ(@Nullable BalanceStatus before, BalanceStatus now) {
    return before == null || before.alone() != now.alone() || !before.groups().equals(now.groups());
  }

  /** Follows a division. */
  void diagnose(BucketDivision division, long nowNanos) {
    Set<Problem> found = new LinkedHashSet<>();
    if (division.statuses.values().stream()
        .anyMatch(it -> it.alone() == BalanceStatus.Alone.FLOWS_TAKEN)) {
      found.add(FLOWS_TAKEN);
    }
    division.causes.forEach(
        (node, all) -> all.forEach(why -> problemOf(node, why).ifPresent(found::add)));
    division.failures.values().forEach(it -> found.add(clientsFail(it)));
    fromNanos.keySet().retainAll(found);
    found.forEach(it -> fromNanos.putIfAbsent(it, nowNanos + LASTING_NANOS));
    problems = new ArrayList<>();
    deadlineNanos = Instants.NEVER;
    fromNanos.forEach(
        (problem, from) -> {
          if (Instants.hasCome(from, nowNanos)) {
            problems.add(problem);
          } else {
            deadlineNanos = Instants.earlier(deadlineNanos, from);
          }
        });
  }

  private static Problem clientsFail(Handshake example) {
    return BalanceProblem.BALANCE_CLIENTS_FAIL.about(
        example.node(),
        "%s gets no flows of %s, because clients such as %s connect to port %s here, and not there"
            .formatted(
                example.node(), example.ip().text(), example.client().text(), example.port()),
        ("let the firewall and the host and Pod policies of %s admit the clients and their replies,"
                + " and this node's egress rules the IP; or do not balance that port. A drain and"
                + " undrain of that node tries it again")
            .formatted(example.node()));
  }

  /* The problems of a drain cover the kernel, the segment and the path. */
  private static Optional<Problem> problemOf(String node, LeftOut why) {
    return switch (why) {
      case NOT_OFFERED ->
          Optional.of(
              BalanceProblem.BALANCE_NODE_IDLE.about(
                  node,
                  node + " gets no flows of a balanced IP, because it does not offer to serve it",
                  "give all nodes the same setting balance, and read 'starling status' on "
                      + node));
      case NO_RETURN_ROUTE ->
          Optional.of(
              BalanceProblem.BALANCE_NO_RETURN_ROUTE.about(
                  node,
                  node
                      + " gets no flows of a balanced IP, because its replies to clients behind a"
                      + " router would not leave by the IP's link",
                  "give " + node + " the default route that the other nodes have on that link"));
      default -> Optional.empty();
    };
  }

  List<Problem> problems() {
    return problems;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }
}
