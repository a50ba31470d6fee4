package dev.starling.histories.script;

import java.util.List;
import java.util.Locale;

/** The three services of every history. */
public enum Service {
  /** Two IPs that stay together, with a health check and long connections. */
  WEB(7000, "10.77.0.101", "fd77::3:101"),
  /** One IP with {@code failback: never}, a health check, {@code onClaim} and {@code onRelease}. */
  DB(7001, "10.77.0.102"),
  /** Three IPs that move separately, without a check. */
  DNS(7002, "10.77.0.103", "10.77.0.104", "10.77.0.105");

  private final int port;
  private final String ips;

  Service(int port, String... ips) {
    this.port = port;
    this.ips = String.join(" ", ips);
  }

  /** The TCP port of its application. */
  public int port() {
    return port;
  }

  /** Its service IPs. */
  public List<String> ips() {
    return List.of(ips.split(" ", -1));
  }

  /** Its name in the settings. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The IPs of all services. */
  public static List<String> allIps() {
    return List.of(values()).stream().flatMap(service -> service.ips().stream()).toList();
  }

  /** The service that has {@code ip}. */
  public static Service of(String ip) {
    return List.of(values()).stream()
        .filter(service -> service.ips().contains(ip))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no service has " + ip));
  }
}
