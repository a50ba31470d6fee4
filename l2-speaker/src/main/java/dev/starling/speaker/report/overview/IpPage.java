package dev.starling.speaker.report.overview;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Silence;
import dev.starling.speaker.core.SpeakerStatus;
import dev.starling.speaker.core.bgp.plan.RoutedService;
import dev.starling.speaker.http.Query;
import dev.starling.speaker.status.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Answers {@code /api/ips}: filters the IPs, and ranks the candidates of one page of them. */
final class IpPage {
  private static final int LIMIT_DEFAULT = 50;
  private static final int LIMIT_MAX = 500;
  private static final int NODES_MAX = 8;

  private IpPage() {}

  static JsonObject of(ClusterState state, Query query) {
    int offset = query.number("offset", 0, 1_000_000);
    int limit = query.number("limit", LIMIT_DEFAULT, LIMIT_MAX);
    Predicate<IpTable.Row> filter = filter(state.ips(), query);
    List<JsonObject> page = new ArrayList<>();
    int matching = 0;
    for (IpTable.Row row : state.ips().rows()) {
      if (filter.test(row) && matching++ >= offset && page.size() < limit) {
        page.add(json(row, state));
      }
    }
    return new JsonObject()
        .with("total", state.ips().rows().size())
        .with("matching", matching)
        .with("offset", offset)
        .with("limit", limit)
        .with("ips", page);
  }

  private static Predicate<IpTable.Row> filter(IpTable table, Query query) {
    String text = query.get("q").toLowerCase(Locale.ROOT);
    // An IPv6 address has many spellings.
    ServiceIp exact = text.contains(":") ? ServiceIp.parse(text) : null;
    String service = query.get("service");
    String node = query.get("node");
    boolean problem = query.flag("problem");
    return row ->
        (!problem || row.problem())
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

  private static JsonObject json(IpTable.Row row, ClusterState state) {
    SpeakerStatus.IpStatus ip = row.elected() < 0 ? null : state.status().ips().get(row.elected());
    RoutedService routed = state.ips().routedService(row);
    List<String> candidates = ip == null ? List.of() : ip.candidates();
    Map<String, String> excluded = ip == null ? Map.of() : ip.excluded();
    List<String> routedBy = state.ips().routedBy(row);
    return new JsonObject()
        .with("ip", row.ip().text())
        .with("service", row.service())
        .with(
            "policy",
            ip != null ? ip.policy() : routed != null && routed.unique() ? "unique" : "available")
        .with("elected", ip != null)
        .with("routed", routed != null)
        .with("owner", row.owner())
        .with("silence", silence(row, ip))
        .with("problem", row.problem())
        .with("sinceMillis", ip == null ? null : ip.sinceMillis())
        .with("candidates", candidates.stream().limit(NODES_MAX).toList())
        .with("candidateCount", candidates.size())
        .with(
            "excluded",
            excluded.entrySet().stream()
                .limit(NODES_MAX)
                .map(
                    each ->
                        new JsonObject()
                            .with("node", each.getKey())
                            .with("reason", each.getValue()))
                .toList())
        .with("excludedCount", excluded.size())
        .with("routedBy", routedBy.stream().limit(NODES_MAX).toList())
        .with("routedByCount", routedBy.size());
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
