package dev.starling.settings.config.gateway;

import dev.starling.election.ServiceIp;
import dev.starling.settings.config.CommandValues;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.ServiceSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The setting {@code gateway} of a service or a pool.
 *
 * @param routers at most one of each family, IPv4 first
 */
public record GatewaySettings(List<ServiceIp> routers) {
  private static final GatewaySettings NONE = new GatewaySettings(List.of());

  /** Returns the router for the replies of each IP of the service that has one. */
  public static Map<ServiceIp, ServiceIp> of(ServiceSettings service) {
    return service.features().getOrDefault(GatewaySettings.class, NONE).byIp(service.ips());
  }

  /** Returns the routers of a pool. */
  public static List<ServiceIp> of(KubernetesSection.Pool pool) {
    return pool.features().getOrDefault(GatewaySettings.class, NONE).routers;
  }

  /** Reads the value of an annotation; null after {@code refusal} has got the problem. */
  public static @Nullable List<ServiceIp> parse(String text, Consumer<String> refusal) {
    List<String> faults = new ArrayList<>();
    List<ServiceIp> routers =
        CommandValues.read(
            text, GatewaySettingsFeature.SERVICE_GATEWAY, GatewayReader::routers, faults::add);
    faults.forEach(refusal);
    return faults.isEmpty() ? routers : null;
  }

  Map<ServiceIp, ServiceIp> byIp(List<ServiceIp> ips) {
    Map<ServiceIp, ServiceIp> byIp = new HashMap<>();
    for (ServiceIp router : routers) {
      ips.stream().filter(ip -> ip.isIpv6() == router.isIpv6()).forEach(ip -> byIp.put(ip, router));
    }
    return Map.copyOf(byIp);
  }
}
