package dev.starling.settings.config.gateway;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.election.ServiceIp;
import dev.starling.ipam.syntax.AddressRange;
import dev.starling.settings.config.AddressReader;
import dev.starling.settings.config.ServiceDraft;
import dev.starling.settings.config.ServiceFeatureReader;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.yaml.Faults;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the setting {@code gateway} of services and pools. */
final class GatewayReader implements ServiceFeatureReader {
  /** Each IP takes routing rules, which the kernel tries in turn. */
  private static final int IPS_MAX = 128;

  private int ipCount;

  @Override
  public void read(ServiceDraft service, AddressMode address) {
    Value list = service.section().get(GatewaySettingsFeature.SERVICE_GATEWAY);
    List<ServiceIp> ips = service.ips();
    var settings = new GatewaySettings(routers(list));
    for (ServiceIp gateway : settings.routers()) {
      check(list, gateway, "service", ips, ips.contains(gateway));
    }
    int added = settings.byIp(ips).size();
    if (ipCount <= IPS_MAX && ipCount + added > IPS_MAX) {
      list.fault(
          "at most " + IPS_MAX + " IPs can have a gateway",
          "remove it, and add a routing rule for their subnet");
    }
    ipCount += added;
    service.add(settings);
  }

  static List<ServiceIp> ofPool(Value list, List<String> addresses) {
    List<ServiceIp> gateways = routers(list);
    for (ServiceIp gateway : gateways) {
      List<AddressRange> ranges =
          addresses.stream()
              .map(AddressRange::parse)
              .filter(AddressRange.class::isInstance)
              .map(AddressRange.class::cast)
              .toList();
      boolean inside = ranges.stream().anyMatch(range -> range.contains(gateway));
      check(list, gateway, "pool", ranges.stream().map(AddressRange::first).toList(), inside);
    }
    return gateways;
  }

  private static void check(
      Value list, ServiceIp gateway, String kind, List<ServiceIp> ips, boolean inside) {
    String shown = Faults.shown(gateway.text());
    if (inside) {
      list.fault(
          shown + " is an IP of this " + kind,
          "give the router's address, and leave it out of the " + kind);
    } else if (!ips.isEmpty() && ips.stream().noneMatch(ip -> ip.isIpv6() == gateway.isIpv6())) {
      list.fault(
          "%s is %s, but no IP of this %s is".formatted(shown, familyOf(gateway), kind),
          "give the router's " + familyOf(ips.getFirst()) + " address");
    }
  }

  /** Returns at most one address of each family, IPv4 first. */
  static List<ServiceIp> routers(Value list) {
    if (list.isEmpty() || list.raw().equalsIgnoreCase("none")) {
      return List.of();
    }
    Map<String, ServiceIp> byFamily = new TreeMap<>();
    for (Value item : list.unnumberedItems()) {
      ServiceIp gateway = AddressReader.onSegment(item);
      if (gateway != null && byFamily.putIfAbsent(familyOf(gateway), gateway) != null) {
        item.refuse("is a second " + familyOf(gateway) + " gateway", "give one for each family");
      }
    }
    return List.copyOf(byFamily.values());
  }

  private static String familyOf(ServiceIp ip) {
    return ip.isIpv6() ? "IPv6" : "IPv4";
  }
}
