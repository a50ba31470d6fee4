package dev.starling.kube.watch.cache.codec;

import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ServicePods;
import dev.starling.kube.model.ServiceTraffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts a Service to and from its form in the cache file.
 *
 * <p>That format has no fields for {@link ServiceTraffic}, {@link ServicePods} or the health check
 * port. It holds them among the annotations, under keys with a space, which no object of the API
 * can have. A speaker reads the file of the release before it, and after a rollback that of the
 * next one, so the keys must stay. Without them, a speaker that starts while the API server is down
 * would know no ports, and would neither probe nor balance a Service. {@code StoredFilesTest} reads
 * the files of older releases.
 */
final class StoredServices {
  /** Such as {@code tcp/53 udp/53}. */
  private static final String PORTS = "service ports";

  private static final String AFFINITY = "client affinity";

  /** With commas. Older files say {@code set}, which is no range and so allows no source. */
  private static final String SOURCE_RANGES = "source ranges";

  private static final String HEALTH_CHECK_PORT = "health check port";
  private static final String ON_HOSTS = "endpoints on hosts";

  /** Such as {@code n1=3 n2=1}. */
  private static final String READY_IPV4 = "ready IPv4 Pods";

  private static final String READY_IPV6 = "ready IPv6 Pods";
  private static final int DIGITS_MAX = 9;
  private static final int PORT_MAX = 65_535;

  private StoredServices() {}

  /** Returns the annotations to store for the Service. */
  static SortedMap<String, String> annotationsOf(KubeService service) {
    SortedMap<String, String> all = new TreeMap<>(service.annotations());
    ServiceTraffic traffic = service.traffic();
    if (!traffic.ports().isEmpty()) {
      all.put(
          PORTS,
          traffic.ports().stream()
              .map(it -> (it.udp() ? "udp/" : "tcp/") + it.number())
              .collect(Collectors.joining(" ")));
    }
    if (traffic.clientAffinity()) {
      all.put(AFFINITY, "ClientIP");
    }
    if (traffic.sourceRanges() != null) {
      all.put(SOURCE_RANGES, traffic.sourceRanges());
    }
    if (service.healthCheckPort() != 0) {
      all.put(HEALTH_CHECK_PORT, String.valueOf(service.healthCheckPort()));
    }
    if (service.pods().onHosts()) {
      all.put(ON_HOSTS, "true");
    }
    putCounts(all, READY_IPV4, service.pods().readyIpv4());
    putCounts(all, READY_IPV6, service.pods().readyIpv6());
    return all;
  }

  private static void putCounts(
      Map<String, String> all, String key, @Nullable Map<String, Integer> counts) {
    if (counts != null) {
      all.put(
          key,
          new TreeMap<>(counts)
              .entrySet().stream()
                  .map(it -> it.getKey() + "=" + it.getValue())
                  .collect(Collectors.joining(" ")));
    }
  }

  /** Returns the Service that was stored, from one that was read with all stored annotations. */
  static KubeService restore(KubeService read) {
    SortedMap<String, String> rest = new TreeMap<>(read.annotations());

    var traffic =
        new ServiceTraffic(
            ports(rest.remove(PORTS)),
            /* clientAffinity= */ rest.remove(AFFINITY) != null,
            rest.remove(SOURCE_RANGES));
    int healthCheckPort = portOf(rest.remove(HEALTH_CHECK_PORT));
    var pods =
        new ServicePods(
            /* onHosts= */ rest.remove(ON_HOSTS) != null,
            counts(rest.remove(READY_IPV4)),
            counts(rest.remove(READY_IPV6)));
    return new KubeService(
        read.name(),
        read.uid(),
        read.created(),
        read.type(),
        read.loadBalancerClass(),
        read.externalTrafficPolicy(),
        read.labels(),
        rest,
        read.ingress(),
        traffic,
        healthCheckPort,
        pods.equals(ServicePods.USUAL) ? ServicePods.USUAL : pods);
  }

  private static int portOf(@Nullable String text) {
    int port = text != null && text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
    return port <= PORT_MAX ? port : 0;
  }

  private static List<ServiceTraffic.Port> ports(@Nullable String text) {
    List<ServiceTraffic.Port> ports = new ArrayList<>();
    for (String word : Objects.requireNonNullElse(text, "").split(" ", -1)) {
      int number = numberAfter('/', word);
      if (number > 0) {
        ports.add(new ServiceTraffic.Port(word.startsWith("udp"), number));
      }
    }
    return ports;
  }

  private static @Nullable Map<String, Integer> counts(@Nullable String text) {
    if (text == null) {
      return null;
    }
    Map<String, Integer> pods = new TreeMap<>();
    for (String word : text.split(" ", -1)) {
      int count = numberAfter('=', word);
      if (count > 0) {
        pods.put(word.substring(0, word.lastIndexOf('=')), count);
      }
    }
    return pods;
  }

  /** Returns 0 unless the word ends with the separator and a number. */
  private static int numberAfter(char separator, String word) {
    int start = word.lastIndexOf(separator) + 1;
    String digits = word.substring(start);
    boolean valid =
        start > 0
            && !digits.isEmpty()
            && digits.length() <= DIGITS_MAX
            && digits.chars().allMatch(it -> it >= '0' && it <= '9');
    return valid ? Integer.parseInt(digits) : 0;
  }
}
