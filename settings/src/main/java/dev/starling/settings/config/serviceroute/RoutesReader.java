package dev.starling.settings.config.serviceroute;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.announce.serviceroute.ServiceRoute;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.config.AddressReader;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.ServiceDraft;
import dev.starling.settings.config.ServiceFeatureReader;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.Setting.Kind;
import dev.starling.settings.config.Settings;
import dev.starling.settings.config.SettingsTable;
import dev.starling.settings.config.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the kernel routes of all services of one file. */
final class RoutesReader implements ServiceFeatureReader {
  private static final int ROUTES_MAX = 256;
  private static final long U32_MAX = 0xffff_ffffL;
  private static final long LOCAL_TABLE = 255;
  private static final String DESTINATION = "a network such as 198.51.100.0/24, or default";
  private static final SettingsTable ROWS = new SettingsTable("services[].");

  private static final Setting ROUTES =
      ROWS.row("routes", Kind.SECTIONS, 0, ROUTES_MAX)
          .doc(
              "[Kernel routes](../guides/addresses.md#routes) that only the owner has. At"
                  + " most 256 in all.");
  private static final Setting TO =
      ROWS.row("routes[].to", Kind.TEXT, 1, 64)
          .required()
          .doc("The destination: a network, one address, or `default`.");
  private static final Setting VIA =
      ROWS.row("routes[].via", Kind.ADDRESS).doc("The gateway. A route needs it or `interface`.");
  private static final Setting INTERFACE =
      ROWS.row("routes[].interface", Kind.NAME, 1, 15)
          .otherwise("the link of `via`")
          .doc("The outgoing link.");
  private static final Setting SOURCE =
      ROWS.row("routes[].source", Kind.ADDRESS)
          .otherwise("the kernel's choice")
          .doc("The source address of outgoing connections: one of the service's IPs.");
  private static final Setting METRIC =
      ROWS.row("routes[].metric", Kind.INTEGER, 0, U32_MAX)
          .otherwise("`0` for IPv4, `1` for IPv6")
          .doc("The lowest metric wins. The default precedes the host's own routes.");
  private static final Setting TABLE =
      ROWS.row("routes[].table", Kind.INTEGER, 1, U32_MAX)
          .takes("main")
          .otherwise("`254`, the main table")
          .doc("The routing table.");
  private static final Setting ON_LINK =
      ROWS.flag("routes[].onLink").doc("Accepts a gateway outside the subnets of `interface`.");

  static final List<Setting> ALL = ROWS.all();

  private record Use(ServiceRoute route, int line) {}

  private final Map<ServiceRoute.Key, Use> lastUses = new HashMap<>();
  private int count;

  @Override
  public void prepare(ServiceDraft service) {
    service.refuseWithoutOwner(ROUTES);
    if (!service.section().get(ROUTES).isEmpty()) {
      service.requireAddress();
    }
  }

  @Override
  public void read(ServiceDraft service, AddressMode address) {
    service.add(
        new ServiceRouteSettings(
            routes(service.section(), service.name(), service.ips(), address)));
  }

  private List<ServiceRoute> routes(
      Section service, String name, List<ServiceIp> ips, AddressMode address) {
    Value list = service.get(ROUTES);
    if (list.isEmpty() || ips.isEmpty()) {
      return List.of();
    }
    if (address == AddressMode.NONE) {
      list.fault(
          "needs a managed address, because the routes expire with it",
          "give the service address: owner");
    }
    if (ips.size() > 1 && !service.flag(Settings.SERVICE_TOGETHER)) {
      list.fault(
          "needs one owner, but the service's IPs may have several",
          "give the service together: true");
    }
    return list.each(item -> route(item, name, ips));
  }

  private @Nullable ServiceRoute route(Value item, String service, List<ServiceIp> ips) {
    Section fields =
        item.confidential("{to: default, via: 192.0.2.1, source: " + ips.getFirst() + "}");
    if (fields == null) {
      return null;
    }
    int before = fields.faultCount();
    ServiceIp via = AddressReader.onSegment(fields.get(VIA));
    ServiceIp source = AddressReader.any(fields.get(SOURCE));
    String link = fields.get(INTERFACE).linkName();
    Subnet to = destination(fields.get(TO), via != null ? via : source, ips);
    Long metric = fields.get(METRIC).number();
    long table = Objects.requireNonNullElse(table(fields.get(TABLE)), ServiceRoute.MAIN_TABLE);
    boolean onLink = fields.flag(ON_LINK);
    if (to == null || fields.faultCount() > before) {
      return null;
    }
    boolean ipv6 = to.first().isIpv6();
    // IPv6 needs a metric of its own, because the kernel merges routes with equal metrics.
    var key = new ServiceRoute.Key(to, Objects.requireNonNullElse(metric, ipv6 ? 1L : 0L), table);
    ServiceIp ip = source != null ? source : ips.getFirst();
    var route = new ServiceRoute(service, ip, key, via, link, source, onLink);
    checkAddresses(fields, route, ips);
    checkLink(item, fields, route);
    checkKey(item, fields, route);
    return route;
  }

  private static @Nullable Long table(Value value) {
    return value.raw().equals("main") ? null : value.number();
  }

  /** {@code default} has the family of {@code hint}, or else of the service. */
  private static @Nullable Subnet destination(
      Value value, @Nullable ServiceIp hint, List<ServiceIp> ips) {
    String text = value.word(DESTINATION);
    if (text == null) {
      return null;
    }
    if (text.equalsIgnoreCase("default")) {
      if (hint == null && ips.stream().map(ServiceIp::isIpv6).distinct().count() > 1) {
        value.refuse("may mean either family", "write 0.0.0.0/0 or \"::/0\"");
        return null;
      }
      boolean ipv6 = Objects.requireNonNullElse(hint, ips.getFirst()).isIpv6();
      return ipv6 ? Subnet.ALL_IPV6 : new Subnet(ServiceIp.of("0.0.0.0"), 0);
    }
    String[] parts = text.split("/", 2);
    ServiceIp ip = ServiceIp.parse(parts[0]);
    int bits = parts[0].contains(":") ? 128 : 32;
    String length = parts.length == 1 ? Integer.toString(bits) : parts[1];
    if (ip == null
        || ip.isIpv6() != (bits == 128)
        || !length.matches("[0-9]{1,3}")
        || Integer.parseInt(length) > bits) {
      value.refuse("is not a destination", "give " + DESTINATION);
      return null;
    }
    var to = new Subnet(ip, Integer.parseInt(length));
    if (!to.first().equals(ip)) {
      value.refuse("has host bits", "write " + to + ", or " + ip + " for this one alone");
      return null;
    }
    return to;
  }

  private static void checkAddresses(Section fields, ServiceRoute route, List<ServiceIp> ips) {
    boolean ipv6 = route.key().isIpv6();
    String family = "give an " + (ipv6 ? "IPv6" : "IPv4") + " address";
    ServiceIp via = route.via();
    if (via != null && via.isIpv6() != ipv6) {
      fields.refuse(VIA, "is not in the same address family as the destination", family);
    } else if (via != null && ips.contains(via)) {
      fields.refuse(VIA, "is an IP of this service", "give a router's address, or use source");
    }
    ServiceIp source = route.source();
    if (source != null && source.isIpv6() != ipv6) {
      fields.refuse(SOURCE, "is not in the same address family as the destination", family);
    } else if (source != null && !ips.contains(source)) {
      fields.refuse(SOURCE, "is not an IP of this service", "give one of its ips, or leave it out");
    }
  }

  private static void checkLink(Value item, Section fields, ServiceRoute route) {
    ServiceIp via = route.via();
    if (via == null && route.link() == null) {
      item.fault("has no next hop", "give via, interface or both");
    } else if (route.onLink() && (via == null || route.link() == null)) {
      fields.fault(ON_LINK, "needs via and interface", "give both, or remove it");
    } else if (via != null
        && route.link() == null
        && via.isIpv6()
        && via.address().isLinkLocalAddress()) {
      fields.refuse(VIA, "is link-local", "give its link as interface");
    }
  }

  private void checkKey(Value item, Section fields, ServiceRoute route) {
    ServiceRoute.Key key = route.key();
    if (key.isIpv6() && key.metric() == 0) {
      fields.refuse(METRIC, "means 1024 in IPv6", "give 1 or more");
    }
    if (key.table() == LOCAL_TABLE) {
      fields.refuse(TABLE, "is the kernel's table of local addresses", "give another");
    }
    Use last = lastUses.put(key, new Use(route, item.line()));
    boolean shared = last != null && !last.route.service().equals(route.service());
    if (last != null && !(shared && last.route.text().equals(route.text()))) {
      item.fault(
          "has the destination, metric and table of the route in line " + last.line,
          "give it another metric, because one host may own both"
              + (shared ? "; services can share only an identical route" : ""));
    } else if (++count == ROUTES_MAX + 1) {
      item.fault("the file has too many routes", "at most " + ROUTES_MAX);
    }
  }
}
