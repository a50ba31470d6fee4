package dev.starling.kube.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What {@code balance} and the service probes need to know of a Service. Like {@link
 * KubeService#HEALTH_CHECK_PORT}, each fact stands among the annotations under a key with a space,
 * and so also in the cache file.
 */
public final class BalanceFacts {
  /** The key of the TCP and UDP ports, such as {@code tcp/53 udp/53}. */
  public static final String PORTS = "service ports";

  /** The key that a Service has with {@code sessionAffinity: ClientIP}. */
  public static final String AFFINITY = "client affinity";

  /**
   * The key of {@code loadBalancerSourceRanges}, with commas. Older cache files say {@code set}.
   */
  public static final String SOURCE_RANGES = "source ranges";

  /** The most ports of a balanced Service. */
  public static final int PORTS_MAX = 1_000;

  private static final int DIGITS_MAX = 9;

  /** A TCP or UDP port. */
  public record Port(boolean udp, int number) {}

  private BalanceFacts() {}

  /** Returns the value of {@link #PORTS}. It keeps one port too many, to show the excess. */
  public static String portsText(List<Port> ports) {
    return ports.stream()
        .limit(PORTS_MAX + 1)
        .map(it -> (it.udp ? "udp/" : "tcp/") + it.number)
        .collect(Collectors.joining(" "));
  }

  public static List<Port> ports(KubeService service) {
    List<Port> ports = new ArrayList<>();
    for (String word : service.annotations().getOrDefault(PORTS, "").split(" ", -1)) {
      int number = numberAfter('/', word);
      if (number > 0) {
        ports.add(new Port(word.startsWith("udp"), number));
      }
    }
    return ports;
  }

  /** Returns the Service with its number of ready Pods of one family on each node. */
  public static KubeService withPods(
      KubeService service, boolean ipv6, SortedMap<String, Integer> pods) {
    return service.withAnnotation(
        podsKey(ipv6),
        pods.entrySet().stream()
            .map(it -> it.getKey() + "=" + it.getValue())
            .collect(Collectors.joining(" ")));
  }

  /** Returns the ready Pods by node; null if each node with a ready endpoint has one. */
  public static @Nullable Map<String, Integer> pods(KubeService service, boolean ipv6) {
    String text = service.annotations().get(podsKey(ipv6));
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

  private static String podsKey(boolean ipv6) {
    return ipv6 ? "ready IPv6 Pods" : "ready IPv4 Pods";
  }
}
