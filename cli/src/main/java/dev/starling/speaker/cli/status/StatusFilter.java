package dev.starling.speaker.cli.status;

import dev.starling.speaker.cli.table.IpSummary;
import dev.starling.speaker.status.json.JsonTree;
import java.util.List;
import java.util.function.Predicate;

/**
 * Selects the IPs, routes, checks and commands of a status. An empty name selects all.
 *
 * @param node the owner of an IP; the other rows are those of the asked speaker
 */
public record StatusFilter(String service, String node, boolean problems) {
  /** Whether the filter selects everything. */
  public boolean isEmpty() {
    return service.isEmpty() && node.isEmpty() && !problems;
  }

  /** Returns the status without the other rows. */
  public JsonTree apply(JsonTree status) {
    boolean own = node.isEmpty() || node.equals(status.text("node"));
    JsonTree kept =
        keep(
            status,
            "ips",
            ip ->
                (node.isEmpty() || node.equals(ip.text("owner")))
                    && (!problems || IpSummary.isSilent(ip)));
    kept = keep(kept, "checks", it -> own && (!problems || it.text("state").equals("failing")));
    kept = keep(kept, "commands", it -> own && (!problems || !it.text("error").isEmpty()));
    JsonTree bgp = keep(status.object("bgp"), "routes", it -> own && (!problems || isUnsent(it)));
    return status.has("bgp")
        ? kept.with("bgp", isEmpty() ? bgp : bgp.with("filtered", true))
        : kept;
  }

  private static boolean isUnsent(JsonTree route) {
    return !route.flag("delivered") && !route.text("reason").equals("notOwner");
  }

  private JsonTree keep(JsonTree parent, String name, Predicate<JsonTree> wanted) {
    List<JsonTree> rows =
        parent.objects(name).stream().filter(wanted.and(this::isOfService)).toList();
    return parent.has(name) ? parent.with(name, rows) : parent;
  }

  /* Services that share an IP stand in one field, separated by spaces. */
  boolean isOfService(JsonTree row) {
    String names = " " + row.text("service") + " ";
    String bare = service.replaceFirst("^(svc|services?)/", "");
    return service.isEmpty()
        || names.contains(" " + service + " ")
        || names.contains(" " + bare + " ")
        || names.contains("/" + bare + " ");
  }
}
