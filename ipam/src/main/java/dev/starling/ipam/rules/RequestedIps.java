package dev.starling.ipam.rules;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.Family;
import dev.starling.ipam.model.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The IPs that a Service requests.
 *
 * @param ips empty if it requests none, or the request is malformed
 * @param error what is malformed, or null
 */
record RequestedIps(List<ServiceIp> ips, @Nullable String error) {
  private static final String ANNOTATION = "the annotation " + Annotations.IPS;
  private static final int QUOTE_MAX = 100;

  static RequestedIps of(Service service) {
    String annotation = service.requestedIps();
    String field = service.spec().loadBalancerIp();
    if (annotation.isEmpty()) {
      return field.isEmpty()
          ? new RequestedIps(List.of(), null)
          : parse("spec.loadBalancerIP", List.of(field));
    }
    if (!field.isEmpty()) {
      return malformed("spec.loadBalancerIP and " + ANNOTATION + " are both set; remove one");
    }
    return parse(ANNOTATION, Stream.of(annotation.split(",", 3)).map(String::strip).toList());
  }

  private static RequestedIps parse(String source, List<String> texts) {
    List<ServiceIp> ips = new ArrayList<>();
    for (String text : texts) {
      if (ips.size() == 2) {
        return malformed(source + " has more than one IP of each family");
      }
      ServiceIp ip = text.length() > QUOTE_MAX ? null : ServiceIp.parse(text);
      if (ip == null) {
        return malformed(source + " has " + quoted(text) + ", which is not an IP address");
      }
      ips.add(ip);
    }
    return ips.size() == 2 && ips.getFirst().isIpv6() == ips.getLast().isIpv6()
        ? malformed(source + " has two " + Family.of(ips.getFirst()) + " addresses")
        : new RequestedIps(List.copyOf(ips), null);
  }

  /** Quotes a user's text, which may be of any length. */
  static String quoted(String text) {
    return '"' + (text.length() > QUOTE_MAX ? text.substring(0, QUOTE_MAX) + "..." : text) + '"';
  }

  private static RequestedIps malformed(String error) {
    return new RequestedIps(List.of(), error);
  }
}
