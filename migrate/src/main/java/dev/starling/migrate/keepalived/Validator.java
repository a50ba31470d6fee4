package dev.starling.migrate.keepalived;

import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Fault;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.Surroundings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Asks the settings reader, so that the import prints nothing that {@code check} refuses. */
final class Validator {
  private static final Pattern PLACEHOLDER = Pattern.compile("<FILL-IN-([a-z]+)[\\w-]*>");
  private static final String ONE_NODE =
      "bind: 127.0.0.1\noneNodeCluster: true\nkeyFile: key\nservices: ";

  private Validator() {}

  /** What is wrong with one setting of a service, or null. */
  static @Nullable String faultOf(String key, String yaml) {
    Map<String, String> service = new TreeMap<>(Map.of("name", "s", "ips", "192.0.2.1"));
    service.put(key, yaml);
    String keys =
        service.entrySet().stream()
            .map(entry -> entry.getKey() + ": " + entry.getValue())
            .collect(Collectors.joining(", "));
    Fault fault = firstFault(ONE_NODE + "[{" + keys + "}]", "n");
    return fault == null ? null : fault.problem();
  }

  /** What is wrong with a route of a service with these IPs, or null. */
  static @Nullable String faultOfRoute(List<String> ips, String route) {
    Fault fault = firstFault(withRoute(ips, route), "n");
    if (fault == null) {
      return null;
    }
    String key = fault.path().substring(fault.path().lastIndexOf('.') + 1);
    return (key.startsWith("routes") ? "the route" : key) + " " + fault.problem();
  }

  /** Reads a service with one route that has no fault. */
  static ServiceSettings serviceWithRoute(List<String> ips, String route) {
    var config = ConfigFile.read(withRoute(ips, route), Surroundings.named("n")).config();
    return Objects.requireNonNull(config).services().getFirst();
  }

  private static String withRoute(List<String> ips, String route) {
    return ONE_NODE
        + "[{name: s, ips: %s, together: true, address: link, routes: [%s]}]"
            .formatted(Text.yaml(ips), route);
  }

  /** Refuses settings that exceed a limit of the whole file, such as the number of checks. */
  static void requireGood(String settings, KeepalivedHost first, boolean ipv6) {
    Map<String, String> samples = new HashMap<>();
    UnaryOperator<String> fill =
        text ->
            PLACEHOLDER
                .matcher(text)
                .replaceAll(
                    found ->
                        samples.computeIfAbsent(
                            found.group(), _ -> sample(found.group(1), samples.size() + 1, ipv6)));
    String filled = fill.apply(settings);
    Fault fault = firstFault(filled, fill.apply(first.nameOrPlaceholder()));
    if (fault != null) {
      throw new ImportException(
          "the files exceed what Starling's settings can hold: "
              + fault.path()
              + ": "
              + fault.problem()
              + "; "
              + fault.remedy(),
          false);
    }
  }

  /** The addresses are reserved ones, which no host has. */
  private static String sample(String kind, int n, boolean ipv6) {
    if (kind.equals("ip") || (kind.equals("address") && ipv6)) {
      return "100::5a:" + Integer.toHexString(n);
    }
    return kind.equals("address") ? "253.254." + n / 256 + "." + n % 256 : "sample-" + n;
  }

  private static @Nullable Fault firstFault(String settings, String node) {
    List<Fault> faults = ConfigFile.read(settings, Surroundings.named(node)).faults();
    return faults.isEmpty() ? null : faults.getFirst();
  }
}
