package dev.starling.cli.status;

import dev.starling.cli.client.RecordWithJson;
import dev.starling.status.cluster.ServicePrimary;
import dev.starling.status.node.ConnectionsStatus.Drain;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.node.RoutingStatus.Route;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Selects the IPs, routes, drains, checks and commands of a status, and the features' rows. An
 * empty name selects all.
 *
 * @param node the owner of an IP, or a node that serves or drains it; the other rows are those of
 *     the asked speaker
 */
public record StatusFilter(String service, String node, boolean problems) {
  private static final Pattern KIND = Pattern.compile("^(svc|services?)/");

  /** Whether the filter selects everything. */
  public boolean isEmpty() {
    return service.isEmpty() && node.isEmpty() && !problems;
  }

  /** Returns the status without the other rows. */
  RecordWithJson<NodeStatus> apply(
      RecordWithJson<NodeStatus> status, List<FeatureOutput> features) {
    if (isEmpty()) {
      return status;
    }
    NodeStatus all = status.value();
    boolean own = node.isEmpty() || node.equals(all.node());
    Map<Object, Object> kept = new LinkedHashMap<>(status.json());
    keep(
        kept,
        "ips",
        all.ips(),
        it -> (node.isEmpty() || node.equals(it.owner())) && selects(it.service(), it.isSilent()));
    FeatureOutput.Rows rows =
        new FeatureOutput.Rows() {
          @Override
          public <T> void keep(String name, List<T> records, Predicate<T> wanted) {
            StatusFilter.keep(kept, name, records, wanted);
          }
        };
    features.forEach(it -> it.filter(all, this, rows));
    keep(
        kept,
        "checks",
        all.applications().checks(),
        it -> own && selects(it.service(), it.isFailing()));
    keep(
        kept,
        "primaries",
        all.primaries(),
        it -> own && selects(it.service(), !it.unfit().isEmpty()));
    keep(
        kept,
        "commands",
        all.applications().commands(),
        it -> own && selects(it.service(), !it.error().isEmpty()));
    if (kept.get("bgp") instanceof Map<?, ?> whole) {
      Map<Object, Object> bgp = new LinkedHashMap<>(whole);
      keep(bgp, "routes", all.routes(), it -> own && selects(it.service(), isUnsent(it)));
      bgp.put("filtered", true);
      kept.put("bgp", bgp);
    }
    if (all.connections() != null && kept.get("connections") instanceof Map<?, ?> whole) {
      Map<Object, Object> connections = new LinkedHashMap<>(whole);
      keep(connections, "drains", all.connections().drains(), drains(all));
      kept.put("connections", connections);
    }
    return RecordWithJson.of(kept, NodeStatus.class);
  }

  boolean keeps(ServicePrimary row) {
    boolean troubled =
        row.primary() == null || !row.standbys().stream().allMatch(ServicePrimary.Standby::fit);
    return (node.isEmpty() || node.equals(row.primary())) && selects(row.service(), troubled);
  }

  private Predicate<Drain> drains(NodeStatus status) {
    Map<String, String> services = new HashMap<>();
    status.ips().forEach(it -> services.put(it.ip(), it.service()));
    status.routes().forEach(it -> services.merge(it.ip(), it.service(), (a, b) -> a + " " + b));
    return it ->
        (node.isEmpty() || node.equals(it.node()))
            && selects(services.getOrDefault(it.ip(), ""), /* hasProblem= */ false);
  }

  private static boolean isUnsent(Route route) {
    return !route.delivered() && !route.reason().equals("notOwner");
  }

  /** Filters the JSON and not the records, so that a row keeps the fields of a newer speaker. */
  private static <T> void keep(
      Map<Object, Object> parent, String name, List<T> records, Predicate<T> wanted) {
    if (parent.get(name) instanceof List<?> rows) {
      // The codec has made one record of each object, in order.
      Iterator<T> read = records.iterator();
      parent.put(
          name,
          rows.stream().filter(row -> row instanceof Map && wanted.test(read.next())).toList());
    }
  }

  /** Whether a row of these services passes {@code --service} and {@code --problems}. */
  public boolean selects(String services, boolean hasProblem) {
    return (!problems || hasProblem) && isOfService(services);
  }

  /* Services that share an IP stand in one field, separated by spaces. */
  boolean isOfService(String services) {
    String names = " " + services + " ";
    String bare = KIND.matcher(service).replaceFirst("");
    return service.isEmpty()
        || names.contains(" " + service + " ")
        || names.contains(" " + bare + " ")
        || names.contains("/" + bare + " ");
  }
}
