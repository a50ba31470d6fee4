package dev.starling.status.cluster;

import dev.starling.core.Silence;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.json.JsonField;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import dev.starling.status.json.FeatureFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The body of {@code /api/ips}: one page of the matching IPs. Only its candidates are ranked. */
public record IpPage(int total, int matching, int offset, int limit, List<Ip> ips) {

  public static final int LIMIT_DEFAULT = 50;
  public static final int LIMIT_MAX = 500;
  private static final int NODES_MAX = 8;

  /**
   * One IP, with the first nodes of each list. It has a {@code problem} if this speaker knows of no
   * node that announces it, and is also {@code unknown} if it cannot rule one out. It is {@code
   * down} if it is announced and no node can serve it.
   */
  public record Ip(
      String ip,
      String service,
      String policy,
      boolean elected,
      boolean routed,
      @Nullable String owner,
      @Nullable String silence,
      boolean problem,
      @JsonField.OmitEmpty boolean unknown,
      @JsonField.OmitEmpty boolean down,
      @Nullable Long sinceMillis,
      List<String> candidates,
      int candidateCount,
      List<Exclusion> excluded,
      int excludedCount,
      List<String> routedBy,
      int routedByCount,
      @JsonField.OmitEmpty List<String> drainedBy,
      FeatureFields features) {}

  public record Exclusion(String node, String reason) {}

  /** Selects IPs. A part that is empty or false matches all. */
  public record Filter(String text, String service, String node, boolean problem) {}

  public static IpPage of(ClusterState state, int offset, int limit, Filter query) {
    Predicate<IpTable.Row> filter = filter(state.ips(), query);
    List<Ip> page = new ArrayList<>();
    var outages = new Outages(state);
    int matching = 0;
    for (IpTable.Row row : state.ips().rows()) {
      if (filter.test(row) && matching++ >= offset && page.size() < limit) {
        page.add(ip(row, state, outages.isDown(row)));
      }
    }
    return new IpPage(state.ips().rows().size(), matching, offset, limit, page);
  }

  private static Predicate<IpTable.Row> filter(IpTable table, Filter query) {
    String text = query.text().toLowerCase(Locale.ROOT);
    // An IPv6 address has many spellings.
    ServiceIp exact = text.contains(":") ? ServiceIp.parse(text) : null;
    String service = query.service();
    String node = query.node();
    return row ->
        (!query.problem() || row.problem())
            && (service.isEmpty() || service.equals(row.service()))
            && (node.isEmpty() || node.equals(row.owner()) || table.isRoutedBy(row, node))
            && (text.isEmpty() || row.ip().equals(exact) || mentions(row, text));
  }

  private static boolean mentions(IpTable.Row row, String text) {
    String owner = row.owner();
    return row.service().toLowerCase(Locale.ROOT).contains(text)
        || (owner != null && owner.toLowerCase(Locale.ROOT).contains(text))
        || row.ip().text().contains(text);
  }

  private static Ip ip(IpTable.Row row, ClusterState state, boolean down) {
    SpeakerStatus.IpStatus ip = row.elected() < 0 ? null : state.status().ips().get(row.elected());
    RoutedService routed = state.ips().routedService(row);
    List<String> candidates = ip == null ? List.of() : ip.candidates();
    Map<String, String> excluded = ip == null ? Map.of() : ip.excluded();
    List<String> routedBy = state.ips().routedBy(row);
    return new Ip(
        row.ip().text(),
        row.service(),
        ip != null ? ip.policy() : routed != null && routed.unique() ? "unique" : "available",
        ip != null,
        routed != null,
        row.owner(),
        silence(row, ip),
        row.problem(),
        state.isUnknown(row),
        down,
        ip == null ? null : state.ownedMillis(row, ip.sinceMillis()),
        candidates.stream().limit(NODES_MAX).toList(),
        candidates.size(),
        excluded.entrySet().stream()
            .limit(NODES_MAX)
            .map(each -> new Exclusion(each.getKey(), each.getValue()))
            .toList(),
        excluded.size(),
        routedBy.stream().limit(NODES_MAX).toList(),
        routedBy.size(),
        state.drainedBy().getOrDefault(row.ip().text(), List.of()).stream()
            .limit(NODES_MAX)
            .toList(),
        FeatureFields.of(state.features(), it -> it.ipFields(row)));
  }

  private static @Nullable String silence(IpTable.Row row, SpeakerStatus.@Nullable IpStatus ip) {
    if (!row.refusal().isEmpty()) {
      return row.refusal();
    }
    Silence silence = ip == null ? null : ip.silence();
    if (silence != null) {
      return silence.name();
    }
    return row.problem() ? Simulation.NO_ROUTE : null;
  }
}
