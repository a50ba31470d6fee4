package dev.starling.speaker.serve.http;

import com.sun.net.httpserver.Headers;
import dev.starling.settings.config.SpeakerSettings;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Refuses DNS rebinding: a web page that points its own name at the speaker, to read it through the
 * visitor's browser. Such a request carries the page's name as {@code Host}. Scrapers and scripts
 * may use any name, so only browsers are refused. It also applies {@code http.metricsOnly}.
 *
 * @param node this node's name
 * @param hosts the setting {@code http.hosts}, in lower case and without a final dot
 */
public record HostGuard(String node, List<String> hosts, boolean metricsOnly) {
  public static final HostGuard DEFAULT = new HostGuard("localhost", List.of(), false);

  static final String REFUSAL =
      "This speaker does not answer browsers under this host name, to prevent DNS rebinding.\n"
          + "Open it by its IP address or as localhost, or add the name to the setting"
          + " http.hosts.\n";

  static final String METRICS_ONLY =
      """
      This speaker serves other hosts only /metrics, /healthz and /readyz.
      Use 'kubectl starling page', or set http.metricsOnly: false.
      """;

  private static final Pattern PORT = Pattern.compile("\\.?(:[0-9]*)?$");
  private static final Pattern LITERAL =
      Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[[0-9a-f:.]+]");

  /** Returns the guard that these settings ask for. */
  public static HostGuard of(SpeakerSettings config) {
    return new HostGuard(config.node(), config.http().hosts(), config.http().metricsOnly());
  }

  /** Whether this client may read more than metrics and health. */
  boolean showsStatusTo(InetAddress client, InetAddress local) {
    return !metricsOnly || client.isLoopbackAddress() || client.equals(local);
  }

  /** Whether to answer a request that arrived on the address {@code local}. */
  boolean allows(InetAddress local, Headers request) {
    String host = request.getFirst("Host");
    boolean guarded = local.isLoopbackAddress() || !hosts.isEmpty();
    return !guarded || host == null || !isPlainHttpBrowser(request) || isKnown(host);
  }

  private boolean isKnown(String host) {
    String name = PORT.matcher(host.strip().toLowerCase(Locale.ROOT)).replaceFirst("");
    return LITERAL.matcher(name).matches()
        || name.equals("localhost")
        || name.endsWith(".localhost")
        || name.equalsIgnoreCase(node)
        || hosts.contains(name);
  }

  private static boolean isPlainHttpBrowser(Headers request) {
    // Browsers send this header only to HTTPS and localhost, and a script cannot add it.
    if (request.containsKey("Sec-Fetch-Mode")) {
      return false;
    }
    String agent = String.valueOf(request.getFirst("User-Agent"));
    return request.containsKey("Accept-Language")
        || agent.contains("AppleWebKit/")
        || agent.contains("Gecko/");
  }
}
