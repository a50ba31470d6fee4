package dev.starling.ipam.rules;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.AddressFamily;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.Origin;
import dev.starling.ipam.model.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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
  private static final String FIELD = "spec.loadBalancerIP";

  /** The speakers announce no Service with more. */
  static final int IPS_MAX = 16;

  private static final Set<String> DHCP = Set.of("0.0.0.0", "::");

  static RequestedIps of(Service service) {
    if (!service.initialRequest().isEmpty()) {
      return initial(service, service.initialRequest());
    }
    if (isFreeForm(service)) {
      return freeForm(service);
    }
    String annotation = service.requestedIps();
    String field = service.spec().loadBalancerIp();
    if (annotation.isEmpty()) {
      return field.isEmpty() ? new RequestedIps(List.of(), null) : parse(FIELD, List.of(field));
    }
    if (!field.isEmpty()) {
      return malformed("spec.loadBalancerIP and " + ANNOTATION + " are both set; remove one");
    }
    return parse(ANNOTATION, Stream.of(annotation.split(",", 3)).map(String::strip).toList());
  }

  /** A Service that has other IPs keeps them, as if it requested none. */
  private static RequestedIps initial(Service service, String name) {
    RequestedIps request =
        parse("the annotation " + name, split(service.annotations().getOrDefault(name, "")));
    return service.ips().isEmpty() || Set.copyOf(service.ips()).equals(Set.copyOf(request.ips))
        ? request
        : new RequestedIps(List.of(), null);
  }

  /** kube-vip and Cilium give the listed IPs, whatever their number and the Service's families. */
  static boolean isFreeForm(Service service) {
    return Origin.of(service) != null
        && Annotations.value(service.annotations(), Annotations.IPS).isEmpty();
  }

  static boolean asksForDhcp(Service service) {
    return isFreeForm(service) && texts(service).stream().anyMatch(DHCP::contains);
  }

  /** kube-vip's annotation overrides the field, and Cilium's adds to it. */
  private static List<String> texts(Service service) {
    List<String> texts = new ArrayList<>();
    if (!Annotations.requestingIps(service.annotations()).equals(Annotations.KUBE_VIP_IPS)) {
      texts.addAll(split(service.spec().loadBalancerIp()));
    }
    texts.addAll(split(service.requestedIps()));
    return texts;
  }

  private static RequestedIps freeForm(Service service) {
    List<String> texts = texts(service);
    String name = Annotations.requestingIps(service.annotations());
    if (texts.removeAll(DHCP)) {
      name = Annotations.KUBE_VIP_LEASE;
      texts.addAll(split(service.annotations().getOrDefault(name, "")));
    }
    if (texts.size() > IPS_MAX) {
      return malformed("the Service requests more than " + IPS_MAX + " IPs");
    }
    List<ServiceIp> ips = new ArrayList<>();
    for (String text : texts) {
      ServiceIp ip = ServiceIp.parse(text);
      if (ip == null) {
        boolean annotated = split(service.annotations().getOrDefault(name, "")).contains(text);
        return noIp(annotated ? "the annotation " + name : FIELD, text);
      }
      ips.add(ip);
    }
    return new RequestedIps(ips.stream().distinct().toList(), null);
  }

  static List<String> split(String list) {
    return Stream.of(list.split(",", IPS_MAX + 1))
        .map(String::strip)
        .filter(text -> !text.isEmpty())
        .toList();
  }

  private static RequestedIps parse(String source, List<String> texts) {
    List<ServiceIp> ips = new ArrayList<>();
    for (String text : texts) {
      if (ips.size() == 2) {
        return malformed(source + " has more than one IP of each family");
      }
      ServiceIp ip = text.length() > QUOTE_MAX ? null : ServiceIp.parse(text);
      if (ip == null) {
        return noIp(source, text);
      }
      ips.add(ip);
    }
    return ips.size() == 2 && ips.getFirst().isIpv6() == ips.getLast().isIpv6()
        ? malformed(source + " has two " + AddressFamily.of(ips.getFirst()) + " addresses")
        : new RequestedIps(List.copyOf(ips), null);
  }

  /** Quotes a user's text, which may be of any length. */
  static String quoted(String text) {
    return '"' + (text.length() > QUOTE_MAX ? text.substring(0, QUOTE_MAX) + "..." : text) + '"';
  }

  private static RequestedIps noIp(String source, String text) {
    return malformed(source + " has " + quoted(text) + ", which is not an IP address");
  }

  private static RequestedIps malformed(String error) {
    return new RequestedIps(List.of(), error);
  }
}
