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

/**
 * Works out the list {@code peers} from the hosts' keepalived files: which hosts exist, and one
 * address for each.
 *
 * <p>Starling needs that list, because it defines the quorum and tells each speaker its own
 * address. keepalived has none. A file may name its own host's address ({@code unicast_src_ip}) and
 * the other hosts' addresses ({@code unicast_peer}), but never says which host has which, and with
 * multicast VRRP it often names no address at all.
 *
 * <p>Suppose that the user gives the files of n1 and n2. The file of n1 lists the peers 10.0.0.2
 * and 10.0.0.3, and that of n2 lists 10.0.0.1 and 10.0.0.3. A host does not list itself, so n1 is
 * 10.0.0.1 and n2 is 10.0.0.2. Both list 10.0.0.3, which must be a third host whose file is
 * missing. Without that host, the converted settings would describe a pair, with the wrong quorum.
 *
 * <p>A host whose address does not follow from the files gets none, and {@link SettingsWriter}
 * writes a placeholder for the user to fill in. The cases are in {@code
 * ConversionTest.theHostsAddressesComeFromTheUnicastSettings}.
 */
final class KeepalivedCluster {
  private final List<KeepalivedHost> hosts;
  private final ImportReport report;

  /** The address of each host in {@code peers}, by the host's number, as far as it is known. */
  private final Map<Integer, ServiceIp> addresses = new HashMap<>();

  /** The virtual addresses. They move between the hosts, so none can be a host's own. */
  private final Set<ServiceIp> vips = new HashSet<>();

  /** Addresses from {@code unicast_peer} that belong to one of several hosts without an address. */
  private final Set<ServiceIp> candidates = new LinkedHashSet<>();

  /** The family of {@code peers}, in which all addresses must have the same one. */
  private final boolean ipv6;

  /** Finds the hosts and their addresses, and adds to the report each address that is left over. */
  KeepalivedCluster(List<KeepalivedHost> withFiles, ImportReport report) {
    this.hosts = new ArrayList<>(withFiles);
    this.report = report;
    List<Instance> all = hosts.stream().flatMap(host -> host.knownInstances().stream()).toList();
    all.forEach(
        instance ->
            instance.vips().stream().map(Vip::ip).filter(Objects::nonNull).forEach(vips::add));
    // A host's instances may talk on several networks, but its speaker has one address. So take the
    // instance that names the most addresses, and on each host the instance that is most like it.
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
    // keepalived on a single host makes no sense, so one file implies at least one more host.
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

  /** Returns the addresses of {@code unicast_peer} that no host has got, as a hint for the user. */
  Set<ServiceIp> candidates() {
    return candidates;
  }

  /**
   * Scores how likely {@code instance} is its host's counterpart of {@code lead}. Each sign
   * outweighs all later ones: the same block of a file, a common address, the router id, and the
   * name.
   */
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

  /** Whether a host can get this address: it has the right family, and is not virtual or taken. */
  boolean isFree(ServiceIp ip) {
    return ip.isIpv6() == ipv6 && !vips.contains(ip) && !addresses.containsValue(ip);
  }

  /** Gives a host its address in {@code peers}, if that address is free. */
  void assign(int number, @Nullable ServiceIp ip) {
    if (ip != null && isFree(ip)) {
      addresses.put(number, ip);
    }
  }

  /**
   * Deduces addresses and further hosts from {@code unicast_peer}.
   *
   * @param chosen the instance that stands for each host, by the host's number
   */
  private void readPeers(Map<Integer, Instance> chosen) {
    chosen.values().forEach(i -> peersOf(i).stream().filter(this::isFree).forEach(candidates::add));
    if (candidates.size() > Budget.HOSTS) {
      throw new ImportException(
          "the files name more than " + Budget.HOSTS + " hosts", /* unreadable= */ false);
    }
    // A host does not list itself. So if the other files name exactly one address that its own list
    // lacks, that address is its own. A host without a list, as with multicast, proves nothing.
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
    // n1 and n2 may both list 10.0.0.1 and 10.0.0.2, from one template. Those are their own
    // addresses, in an unknown order. The loop below would take them for two further hosts.
    if (open.size() > 1 && candidates.size() == open.size()) {
      return;
    }
    // An address that all hosts without one list as a peer is none of theirs, so it is a new
    // host's.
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

  /**
   * Reports each address of an instance that is not in {@code peers}. It may belong to a second
   * network, or to a host that the rules above have missed; only the user can tell.
   */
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
