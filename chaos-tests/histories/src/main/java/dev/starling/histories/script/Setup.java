package dev.starling.histories.script;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The hosts and settings of a history.
 *
 * @param hostCount 2 to 4
 * @param prefer the preferred hosts of the web service, best first
 */
public record Setup(
    int hostCount,
    Set<Option> options,
    List<String> prefer,
    String webFailback,
    String dnsFailback) {
  /** The value of {@code failback} with which no IP returns. */
  public static final String NEVER = "never";

  /** A departure from the defaults. */
  public enum Option {
    EVEN_SPREAD,
    /** {@code failbackDamping} is off. */
    NO_DAMPING,
    /** Web and database also check one server that all hosts share. */
    SHARED_CHECK,
    /** The web service has {@code address: healthy}, and not {@code owner}. */
    WEB_ON_HEALTHY,
    /** The web service keeps open connections through a move. */
    WEB_DRAINS,
    /** With {@link #WEB_DRAINS}: the connections of a dead host are reset. */
    WEB_RESETS,
    DB_UNIQUE,
    /** The database's check has {@code onFailure: exclude}. */
    DB_EXCLUDES,
    /** All hosts serve the web service, which implies a drain time. */
    WEB_BALANCED
  }

  /** Copies the collections. */
  public Setup {
    options = Set.copyOf(options);
    prefer = List.copyOf(prefer);
  }

  /** Without preferences; the web service never fails back, and the name service at once. */
  public static Setup of(int hostCount, Option... options) {
    return new Setup(hostCount, Set.of(options), List.of(), NEVER, "0s");
  }

  /** The names of the hosts. */
  public List<String> hosts() {
    return IntStream.rangeClosed(1, hostCount).mapToObj(i -> "n" + i).toList();
  }

  /** Whether the option is on. */
  public boolean has(Option option) {
    return options.contains(option);
  }

  /** The same with the option off. */
  public Setup without(Option option) {
    Set<Option> rest = EnumSet.noneOf(Option.class);
    rest.addAll(options);
    rest.remove(option);
    return new Setup(hostCount, rest, prefer, webFailback, dnsFailback);
  }

  /** The service's {@code failback}. */
  public String failback(Service service) {
    return switch (service) {
      case WEB -> webFailback;
      case DB -> NEVER;
      case DNS -> dnsFailback;
    };
  }

  /** Whether the service's IPs may return to a host that has recovered. */
  public boolean failsBack(Service service) {
    return !failback(service).equals(NEVER);
  }

  /** Whether a request to the service may reach any host, and not only the owner. */
  public boolean isBalanced(Service service) {
    return service == Service.WEB && has(Option.WEB_BALANCED);
  }

  /** Whether only a majority may serve the service. */
  public boolean isUnique(Service service) {
    return service == Service.DB && has(Option.DB_UNIQUE);
  }
}
