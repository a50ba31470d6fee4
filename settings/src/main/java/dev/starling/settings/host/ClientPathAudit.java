package dev.starling.settings.host;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostNetwork.Address;
import dev.starling.arpndp.link.HostNetwork.Device;
import dev.starling.arpndp.link.HostRouting;
import dev.starling.core.announce.l2.LinkAddresses;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds what keeps clients from a running speaker's IPs although their owner answers. It changes
 * nothing, and asks for addresses and routes only if a finding can depend on them.
 */
public final class ClientPathAudit {
  /** Further IPs of a link are not compared with the subnets. */
  private static final int IPS_MAX = 256;

  /** The ways to ask the kernel. */
  public record Kernel(HostNetwork network, HostRouting routing, Sysctls sysctls) {}

  /** The {@code warnings} may be intended, and so raise no alert. */
  public record Result(List<Problem> problems, List<Problem> warnings) {
    public static final Result NONE = new Result(List.of(), List.of());
  }

  private final Kernel kernel;
  private final Map<String, LinkAddresses> links;
  private final SortedMap<Integer, Device> devices = new TreeMap<>();
  private final List<Problem> problems = new ArrayList<>();
  private final AddressFindings warnings = new AddressFindings();
  private @Nullable List<Address> addresses;

  private ClientPathAudit(Kernel kernel, Map<String, LinkAddresses> links) {
    this.kernel = kernel;
    this.links = links;
  }

  /** {@code links} has the service IPs of each link on which the speaker answers. */
  public static Result of(Kernel kernel, Map<String, LinkAddresses> links, boolean kubernetes)
      throws IOException {
    ClientPathAudit audit = new ClientPathAudit(kernel, links);
    if (links.values().stream().anyMatch(link -> !link.ips().isEmpty())) {
      kernel.network().devices().forEach(device -> audit.devices.put(device.index(), device));
      // On hosts, AddressAudit has the kernel's ARP. On Kubernetes, every link is used by default.
      if (kubernetes) {
        audit.kernelArp();
      } else {
        audit.unusedLinks();
      }
      audit.reversePaths();
    }
    List<Problem> warnings = new ArrayList<>(audit.warnings.problems());
    HostFaults.conntrackTable(
            kernel.sysctls().read("netfilter/nf_conntrack_count"),
            kernel.sysctls().read("netfilter/nf_conntrack_max"),
            Container.isUnprivileged())
        .ifPresent(warnings::add);
    return new Result(List.copyOf(audit.problems), List.copyOf(warnings));
  }

  private List<Address> addresses() throws IOException {
    if (addresses == null) {
      addresses = kernel.network().addresses();
    }
    return addresses;
  }

  private List<Device> used() {
    return devices.values().stream().filter(device -> links.containsKey(device.name())).toList();
  }

  private LinkAddresses ipsOf(Device device) {
    return links.getOrDefault(device.name(), LinkAddresses.NONE);
  }

  /**
   * A node's kernel answers whether or not that node may own the IP. An IP on a link in use is
   * missing from {@code links}, and is reported as {@code ipOfLink}.
   */
  private void kernelArp() throws IOException {
    ArpRules rules = new ArpRules(kernel.network().arpOfAll());
    List<Device> leaking =
        used().stream().filter(it -> rules.leak(it, /* hostScope= */ false) != null).toList();
    if (leaking.isEmpty()) {
      return;
    }
    for (Address address : addresses()) {
      Device device = devices.get(address.device());
      if (device == null || !(address.ip() instanceof Inet4Address)) {
        continue;
      }
      ServiceIp ip = new ServiceIp(address.ip());
      String leak =
          leaking.stream()
              .filter(link -> ipsOf(link).ips().contains(ip))
              .map(link -> rules.leak(link, address.hostScope()))
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
      if (leak != null && device.name().equals(HostFaults.IPVS_LINK)) {
        // strictARP silences the addresses of the other links too.
        problems.add(HostFaults.kubeProxyArp(leak));
        warnings.clear();
        return;
      } else if (leak != null) {
        warnings.add(AddressFindings.answered(leak), ip);
      }
    }
  }

  private void unusedLinks() throws IOException {
    SortedMap<String, List<Subnet>> byLink = new TreeMap<>();
    for (Address address : addresses()) {
      Device device = devices.get(address.device());
      ServiceIp own = new ServiceIp(address.ip());
      if (device != null
          && device.resolves()
          && !address.managed()
          && address.prefixLength() < (own.isIpv6() ? 128 : 32)) {
        byLink
            .computeIfAbsent(device.name(), _ -> new ArrayList<>())
            .add(new Subnet(own, address.prefixLength()));
      }
    }
    LinkSubnets subnets = new LinkSubnets(byLink);
    for (LinkAddresses link : links.values()) {
      for (ServiceIp ip : link.ownable().stream().limit(IPS_MAX).toList()) {
        List<String> answering =
            links.entrySet().stream()
                .filter(each -> each.getValue().ownable().contains(ip))
                .map(Map.Entry::getKey)
                .toList();
        subnets
            .unusedHome(ip, answering)
            .ifPresent(home -> warnings.add(AddressFindings.otherLink(home), ip));
      }
    }
  }

  /** Clients behind a router are left to the doctor: many links are not meant to have any. */
  private void reversePaths() throws IOException {
    ReplyRoutes routes = null;
    for (Device link : used()) {
      long mode = ReplyRoutes.filterOf(link.name(), kernel.sysctls());
      ServiceIp ip = HostFaults.isStrict(mode) ? firstOnLink(link) : null;
      if (ip != null) {
        routes = routes == null ? new ReplyRoutes(kernel.routing(), addresses()) : routes;
        var egress = routes.toNeighbours(link.index(), ip);
        HostFaults.reversePath(link.name(), mode, /* neighbours= */ true, egress)
            .ifPresent(problems::add);
      }
    }
  }

  /** Returns an IPv4 service IP that this node may own in a subnet of the link. */
  private @Nullable ServiceIp firstOnLink(Device link) throws IOException {
    for (Address own : addresses()) {
      if (own.device() == link.index()
          && own.ip() instanceof Inet4Address
          && own.prefixLength() < 32) {
        Subnet subnet = new Subnet(new ServiceIp(own.ip()), own.prefixLength());
        var from = ipsOf(link).ownable().tailSet(subnet.first());
        if (!from.isEmpty() && subnet.contains(from.first())) {
          return from.first();
        }
      }
    }
    return null;
  }
}
