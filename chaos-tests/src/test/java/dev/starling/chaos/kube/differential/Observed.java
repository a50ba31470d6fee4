package dev.starling.chaos.kube.differential;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What an allocator has written to the Services, by their names. */
record Observed(SortedMap<String, Assignment> services) {
  static final Observed EMPTY = new Observed(new TreeMap<>());

  /** The IPs of a Service's status, in order, and its pool annotation or an empty text. */
  record Assignment(List<String> ips, String pool) {
    static final Assignment NONE = new Assignment(List.of(), "");
  }

  Assignment of(String service) {
    return services.getOrDefault(service, Assignment.NONE);
  }

  List<String> ipsOf(ServiceDraft service) {
    return of(service.name()).ips();
  }

  /** Returns the names of the Services that have {@code ip}, except one. */
  List<String> otherHolders(String ip, String except) {
    return services.keySet().stream()
        .filter(name -> !name.equals(except) && of(name).ips().contains(ip))
        .toList();
  }
}
