package dev.starling.status.cluster;

import dev.starling.core.Silence;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Every IP with the nodes that announce it: problems first, then by IP. It ranks no candidates, and
 * is made again only when an owner or a route changes. Immutable.
 */
public final class IpTable {
  /**
   * One IP.
   *
   * @param wanted null for an IP that has no election
   * @param elected its position in the election's IPs, or -1
   * @param routed its position in the route table, or negative
   * @param refusal why the winner of the election does not answer; empty if it does
   * @param problem whether it lacks its owner, or has no way to be reached
   */
  public record Row(
      ServiceIp ip,
      String service,
      @Nullable IpRanking wanted,
      int elected,
      int routed,
      @Nullable String owner,
      String refusal,
      boolean problem) {
    boolean isAnsweredElsewhere() {
      return refusal.equals(Silence.ANSWERED_ELSEWHERE.name());
    }
  }

  /**
   * What the members have reported.
   *
   * @param routes by node; a member is missing if its routes are not known
   * @param complete whether no member is missing
   * @param refusals by node and IP: why it does not answer for an IP that it has won
   * @param unreachable the IPs whose traffic reaches no node, although they have an owner
   */
  record Reported(
      SortedMap<String, BitSet> routes,
      boolean complete,
      Map<String, Map<String, String>> refusals,
      Set<ServiceIp> unreachable) {}

  private static final Comparator<Row> ORDER =
      Comparator.comparing((Row row) -> !row.problem()).thenComparing(Row::ip);

  private final OwnerTable.Outcome outcome;
  private final RoutedIps routes;
  private final Reported reported;
  private final BitSet anyRoute = new BitSet();
  private final List<Row> rows = new ArrayList<>();
  private final SortedMap<String, Integer> owned = new TreeMap<>();
  private final int problems;

  IpTable(OwnerTable.Outcome outcome, RoutedIps routes, Reported reported) {
    this.outcome = outcome;
    this.routes = routes;
    this.reported = reported;
    reported.routes().values().forEach(anyRoute::or);
    outcome.rankings().values().forEach(wanted -> rows.add(elected(wanted, rows.size())));
    for (int index = 0; index < routes.size(); index++) {
      ServiceIp ip = routes.ip(index);
      if (!outcome.rankings().containsKey(ip)) {
        rows.add(onlyRouted(ip, index));
      }
    }
    rows.sort(ORDER);
    for (Row row : rows) {
      if (row.owner() != null) {
        owned.merge(row.owner(), 1, Integer::sum);
      }
    }
    problems = (int) rows.stream().filter(Row::problem).count();
  }

  private Row onlyRouted(ServiceIp ip, int routed) {
    return new Row(
        ip,
        routes.service(routed).name(),
        /* wanted= */ null,
        /* elected= */ -1,
        routed,
        /* owner= */ null,
        /* refusal= */ "",
        lacksRoute(routed));
  }

  private Row elected(IpRanking wanted, int index) {
    String winner = outcome.owners().get(wanted.ip());
    String refusal = refusal(wanted.ip(), winner);
    String owner = refusal.isEmpty() ? winner : null;
    int routed = routes.indexOf(wanted.ip());
    boolean problem =
        owner == null
            || reported.unreachable().contains(wanted.ip())
            || (wanted.service().isRouted() && routed >= 0 && lacksRoute(routed));
    return new Row(
        wanted.ip(), wanted.service().name(), wanted, index, routed, owner, refusal, problem);
  }

  /** A node that refuses an IP sees no winner itself. */
  private String refusal(ServiceIp ip, @Nullable String winner) {
    for (Map.Entry<String, Map<String, String>> node : reported.refusals().entrySet()) {
      String reason = node.getValue().get(ip.text());
      if (reason != null && (winner == null || winner.equals(node.getKey()))) {
        return reason;
      }
    }
    return "";
  }

  private boolean lacksRoute(int index) {
    return reported.complete() && !anyRoute.get(index);
  }

  /** Whether these inputs would give the same table. */
  @SuppressWarnings("ReferenceEquality") // The core makes new maps for each change.
  boolean isOf(OwnerTable.Outcome other, RoutedIps otherRoutes, Reported otherReported) {
    return other.rankings() == outcome.rankings()
        && other.owners() == outcome.owners()
        && otherRoutes == routes
        && otherReported.equals(reported);
  }

  public List<Row> rows() {
    return rows;
  }

  int problems() {
    return problems;
  }

  /** Returns the IPs that no node announces. */
  public Set<ServiceIp> unannounced() {
    return rows.stream().limit(problems).map(Row::ip).collect(Collectors.toSet());
  }

  int ownedBy(String node) {
    return owned.getOrDefault(node, 0);
  }

  /** Whether the routes of all members are known. */
  boolean knowsAllRoutes() {
    return reported.complete();
  }

  /** Returns the service by which routers learn the IP, or null. */
  @Nullable RoutedService routedService(Row row) {
    return row.routed() < 0 ? null : routes.service(row.routed());
  }

  /** Returns the nodes from which a router has a route to the IP. */
  public List<String> routedBy(Row row) {
    return row.routed() < 0
        ? List.of()
        : reported.routes().keySet().stream().filter(node -> isRoutedBy(row, node)).toList();
  }

  boolean isRoutedBy(Row row, String node) {
    BitSet bits = reported.routes().get(node);
    return row.routed() >= 0 && bits != null && bits.get(row.routed());
  }
}
