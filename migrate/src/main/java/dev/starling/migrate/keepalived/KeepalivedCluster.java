package dev.starling.migrate.keepalived;

import dev.starling.election.ServiceIp;
import dev.starling.migrate.keepalived.Instance.Peer;
import dev.starling.migrate.keepalived.Instance.Vip;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The hosts and their addresses, as far as the files tell them. */
final class KeepalivedCluster {
  private final List<KeepalivedHost> hosts;
  private final ImportReport report;
  private final Map<Integer, ServiceIp> addresses = new HashMap<>();
  private final Set<ServiceIp> vips = new HashSet<>();

  /** Addresses from {@code unicast_peer} that belong to one of several hosts without an address. */
  private final Set<ServiceIp> candidates = new LinkedHashSet<>();

  private final boolean ipv6;

  KeepalivedCluster(List<KeepalivedHost> withFiles, ImportReport report) {
    this.hosts = new ArrayList<>(withFiles);
    this.report = report;
    List<Instance> all = hosts.stream().flatMap(host -> host.knownInstances().stream()).toList();
    all.forEach(
        instance ->
            instance.vips().stream().map(Vip::ip).filter(Objects::nonNull).forEach(vips::add));
    // Instances may talk on several networks. The speakers use that of the best-described one.
    Instance lead =
        Collections.max(
            all, Comparator.comparingInt(i -> i.peers().size() + (i.source() == null ? 0 : 1)));
    Map<Integer, Instance> chosen = new TreeMap<>();
    for (KeepalivedHost host : hosts) {
      host.knownInstances().stream()
          .max(Comparator.comparingInt(instance -> likeness(instance, lead)))
          .ifPresent(instance -> chosen.put(host.number(), instance));
    }
    ipv6 =
        chosen.values().stream()
            .flatMap(KeepalivedCluster::named)
            .limit(1)
            .anyMatch(ServiceIp::isIpv6);
    chosen.forEach((number, instance) -> assign(number, instance.source()));
    readPeers(chosen);
    if (hosts.size() == 1) {
      addHost("The other host. Add an entry for each further one.", null);
    }
    all.forEach(this::reportUnused);
  }

  List<KeepalivedHost> hosts() {
    return hosts;
  }

  boolean isIpv6() {
    return ipv6;
  }

  @Nullable ServiceIp addressOf(KeepalivedHost host) {
    return addresses.get(host.number());
  }

  /** Returns the host with this address in {@code peers}, or as the source of any instance. */
  @Nullable KeepalivedHost hostAt(ServiceIp address) {
    return hosts.stream()
        .filter(host -> address.equals(addressOf(host)))
        .findFirst()
        .or(() -> hosts.stream().filter(host -> host.hasSource(address)).findFirst())
        .orElse(null);
  }

  Set<ServiceIp> candidates() {
    return candidates;
  }

  private static int likeness(Instance instance, Instance lead) {
    boolean sameNetwork = named(instance).anyMatch(ip -> named(lead).anyMatch(ip::equals));
    return (instance.block().equals(lead.block()) ? 8 : 0)
        + (sameNetwork ? 4 : 0)
        + (instance.routerId().equals(lead.routerId()) ? 2 : 0)
        + (instance.name().equals(lead.name()) ? 1 : 0);
  }

  private static Stream<ServiceIp> named(Instance instance) {
    return Stream.concat(Stream.ofNullable(instance.source()), peersOf(instance).stream());
  }

  private static List<ServiceIp> peersOf(Instance instance) {
    return instance.peers().stream().map(Peer::address).filter(Objects::nonNull).toList();
  }

  boolean isFree(ServiceIp ip) {
    return ip.isIpv6() == ipv6 && !vips.contains(ip) && !addresses.containsValue(ip);
  }

  /** Gives a host its address in {@code peers}, if that address is free. */
  void assign(int number, @Nullable ServiceIp ip) {
    if (ip != null && isFree(ip)) {
      addresses.put(number, ip);
    }
  }

  private void readPeers(Map<Integer, Instance> chosen) {
    chosen.values().forEach(i -> peersOf(i).stream().filter(this::isFree).forEach(candidates::add));
    if (candidates.size() > Budget.HOSTS) {
      throw new ImportException("the files name more than " + Budget.HOSTS + " hosts", false);
    }
    // A host is the one peer that only the others list.
    Map<Integer, Instance> open = new TreeMap<>(chosen);
    open.keySet().removeAll(addresses.keySet());
    open.forEach(
        (number, instance) -> {
          List<ServiceIp> unlisted = new ArrayList<>(candidates);
          unlisted.removeAll(peersOf(instance));
          if (unlisted.size() == 1 && !instance.peers().isEmpty()) {
            assign(number, unlisted.getFirst());
          }
        });
    open.keySet().removeAll(addresses.keySet());
    candidates.removeAll(addresses.values());
    // Files that share one list of all hosts name their own hosts too.
    if (open.size() > 1 && candidates.size() == open.size()) {
      return;
    }
    for (ServiceIp ip : List.copyOf(candidates)) {
      if (open.values().stream().allMatch(instance -> peersOf(instance).contains(ip))) {
        candidates.remove(ip);
        addHost("From unicast_peer. Its file was not given.", ip);
      }
    }
  }

  private void addHost(String origin, @Nullable ServiceIp address) {
    hosts.add(new KeepalivedHost(hosts.size() + 1, null, origin, null));
    assign(hosts.size(), address);
  }

  private void reportUnused(Instance instance) {
    String why = " is not in peers, which has one address of its own for each host; check the list";
    ServiceIp source = instance.source();
    if (source != null && !addresses.containsValue(source)) {
      Directive given = instance.block().all("unicast_src_ip", "mcast_src_ip").getLast();
      report.missing(given, source + why);
    }
    for (Peer peer : instance.peers()) {
      if (peer.address() != null && !addresses.containsValue(peer.address())) {
        report.missing(peer.entry(), "this unicast_peer" + why);
      }
    }
  }
}
