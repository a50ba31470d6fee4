package dev.starling.status.balance;

import dev.starling.core.connections.balance.BalanceProblem;
import dev.starling.core.json.JsonField;
import dev.starling.core.step.problems.Problem;
import dev.starling.status.cluster.FeatureForecast;
import dev.starling.status.cluster.FeatureOverview;
import dev.starling.status.cluster.IpTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The shares that are in force for each balanced IP that a node announces. Immutable. */
public final class ShareTable implements FeatureOverview {
  /**
   * The shares of one IP.
   *
   * @param seenBy the owner, or a node with a route; this node if that one has not reported them
   */
  public record Entry(String seenBy, @JsonField.Inline BalancedIp shares) {}

  private record Key(String node, String ip) {}

  private record Source(String node, Division division) {}

  private final Map<String, BalancedIp> own = new HashMap<>();
  private final Map<String, Source> sources = new HashMap<>();
  private final Map<String, Integer> served = new HashMap<>();

  ShareTable(Sources known) {
    String self = known.election().status().node();
    IpTable ips = known.ips();
    known.own().get(BalanceFields.OfNode.class).balance().forEach(it -> own.put(it.ip(), it));
    Map<Key, Division> reported = new HashMap<>();
    known
        .reports()
        .forEach(
            (node, report) -> {
              for (var each : report.features().get(BalanceFields.OfReport.class).balance()) {
                each.ips().forEach(ip -> reported.put(new Key(node, ip), each.division()));
              }
            });
    if (own.isEmpty() && reported.isEmpty()) {
      return;
    }
    for (IpTable.Row row : ips.rows()) {
      Source source = row.problem() ? null : source(self, row, ips, reported);
      if (source != null) {
        sources.put(row.ip().text(), source);
        source.division.nodes().forEach(node -> served.merge(node, 1, Integer::sum));
      }
    }
  }

  private @Nullable Source source(
      String self, IpTable.Row row, IpTable ips, Map<Key, Division> reported) {
    String ip = row.ip().text();
    for (String node : row.owner() != null ? List.of(row.owner()) : ips.routedBy(row)) {
      Division division = reported.get(new Key(node, ip));
      if (division != null) {
        return new Source(node, division);
      }
    }
    BalancedIp local = own.get(ip);
    return local == null ? null : new Source(self, Division.of(local));
  }

  /** Returns null for an IP that is not balanced, or not announced. */
  @Nullable Entry of(IpTable.Row row) {
    String ip = row.ip().text();
    Source source = sources.get(ip);
    if (source == null) {
      return null;
    }
    Division division = source.division;
    return new Entry(
        source.node,
        new BalancedIp(
            ip,
            division.groups().stream().map(it -> group(it, row)).toList(),
            division.leftOut().entrySet().stream()
                .map(it -> BalanceReasons.leftOutEntry(it.getKey(), it.getValue()))
                .toList(),
            division.alone().isEmpty()
                ? null
                : BalanceReasons.aloneEntry(division.alone(), source.node, division.nodes())));
  }

  /** A report has no ports and no hash, so they come from this node's settings. */
  private BalancedIp.Group group(Division.Group group, IpTable.Row row) {
    BalancedIp local = own.get(row.ip().text());
    List<BalancedIp.Share> shares = BalancedIp.Share.of(group.weights());
    String service = group.service();
    for (BalancedIp.Group known : local == null ? List.<BalancedIp.Group>of() : local.groups()) {
      if (service.isEmpty() || service.equals(known.service())) {
        return new BalancedIp.Group(known.service(), known.ports(), known.hash(), shares);
      }
    }
    return new BalancedIp.Group(service.isEmpty() ? row.service() : service, List.of(), "", shares);
  }

  @Override
  public @Nullable Record memberFields(String node) {
    return sources.isEmpty() ? null : new BalanceFields.OfMember(served.getOrDefault(node, 0));
  }

  @Override
  public @Nullable Record ipFields(IpTable.Row row) {
    Entry entry = of(row);
    return entry == null ? null : new BalanceFields.OfIp(entry);
  }

  /* Every member reports a missing share in the same words, also the node that lacks it. */
  @Override
  public boolean isReportedByAll(Problem problem) {
    return BalanceProblem.includes(problem);
  }

  @Override
  public FeatureForecast forecast(FeatureForecast.Scenario scenario) {
    return new ShareForecast(this, scenario);
  }
}
