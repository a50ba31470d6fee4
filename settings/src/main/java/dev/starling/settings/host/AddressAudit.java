package dev.starling.settings.host;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostNetwork.Address;
import dev.starling.arpndp.link.HostNetwork.Device;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.bgp.Announce;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Compares the host's addresses with a settings file, and changes nothing. */
public final class AddressAudit {
  /** Each lookup of a route is a request of its own. Further IPs are not reported. */
  private static final int LOOKUPS_MAX = 256;

  private final HostNetwork host;
  private final SpeakerSettings config;
  private final HostSnapshot now;
  private final ArpRules rules;
  private final AddressFindings findings = new AddressFindings();
  private final Map<String, List<String>> links = new HashMap<>();
  private int lookups;

  private AddressAudit(HostNetwork host, SpeakerSettings config) throws IOException {
    this.host = host;
    this.config = config;
    now = HostSnapshot.read(host);
    rules = new ArpRules(host.arpOfAll());
  }

  /** Audits what {@link AddressKeeper} does not: gateways, and IPs with {@code address: none}. */
  public static AddressAudit ofRunning(
      HostNetwork host, SpeakerSettings config, Gateways.Source gateways) throws IOException {
    AddressAudit audit = new AddressAudit(host, config);
    // A claim by another node redirects this host's traffic too, so every service counts.
    List<ServiceIp> ips = config.services().stream().flatMap(it -> it.ips().stream()).toList();
    gateways(ips, gateways, audit.findings);
    audit.vrfDevices();
    for (ServiceSettings service : unmanagedServices(config)) {
      audit.unmanaged(service);
    }
    return audit;
  }

  /**
   * Returns what a speaker with this file would report on this host; nothing if the file is for
   * another host.
   *
   * @param asSpeaker whether the speaker will have at most the capabilities of this process
   */
  public static List<Problem> beforeStart(
      HostNetwork host, SpeakerSettings config, Gateways.Source gateways, boolean asSpeaker)
      throws IOException {
    if (config.services().isEmpty()) {
      return List.of();
    }
    AddressAudit audit = ofAll(host, config, gateways, asSpeaker);
    return audit.bindLinks().isEmpty() ? List.of() : audit.problems();
  }

  /** Audits the managed IPs too, whichever host the file is for. */
  public static AddressAudit ofAll(
      HostNetwork host, SpeakerSettings config, Gateways.Source gateways, boolean asSpeaker)
      throws IOException {
    AddressAudit audit = ofRunning(host, config, gateways);
    List<ServiceSettings> managed = managedServices(config);
    boolean denied = asSpeaker && !managed.isEmpty() && !host.mayChange();
    for (ServiceSettings service : managed) {
      service.ips().forEach(ip -> audit.managed(ip, denied));
    }
    return audit;
  }

  /** Returns the services that this node may own, and whose IPs the speaker adds to the host. */
  static List<ServiceSettings> managedServices(SpeakerSettings config) {
    return config.ownServices().stream().filter(it -> it.address() != AddressMode.NONE).toList();
  }

  private static List<ServiceSettings> unmanagedServices(SpeakerSettings config) {
    return config.ownServices().stream().filter(it -> it.address() == AddressMode.NONE).toList();
  }

  private List<String> bindLinks() {
    return now.links(new ServiceIp(config.bind()));
  }

  /** Reports those of the IPs that are a default gateway of this host. */
  public static void gateways(
      List<ServiceIp> ips, Gateways.Source source, AddressFindings findings) {
    Set<ServiceIp> gateways = new HashSet<>();
    source.read().values().forEach(ofLink -> ofLink.forEach(ip -> gateways.add(new ServiceIp(ip))));
    ips.stream()
        .filter(gateways::contains)
        .forEach(ip -> findings.add(AddressFindings.GATEWAY, ip));
  }

  /** IPv6 answers for the addresses of a VRF device on all links of that VRF. */
  private void vrfDevices() throws IOException {
    List<ServiceIp> ips =
        config.services().stream()
            .filter(service -> service.announce().l2())
            .flatMap(service -> service.ips().stream())
            .filter(ip -> ip.isIpv6() && !now.foreign(ip).isEmpty())
            .toList();
    Set<Integer> vrfs = ips.isEmpty() ? Set.of() : host.vrfs();
    for (ServiceIp ip : ips) {
      now.foreign(ip).stream()
          .filter(device -> vrfs.contains(device.index()))
          .forEach(device -> findings.add(AddressFindings.onVrf(device.name()), ip));
    }
  }

  private void unmanaged(ServiceSettings service) throws IOException {
    boolean layer2 = service.announce().l2();
    for (ServiceIp ip : service.ips()) {
      Collection<String> named = service.interfacesOf(ip);
      Collection<String> names = named.isEmpty() ? bindLinks() : named;
      // The kernel's ARP matters only on the links on which the speaker answers.
      List<Device> used =
          now.devices().values().stream()
              .filter(device -> layer2 && names.contains(device.name()))
              .toList();
      List<Address> found = now.of(ip);
      List<Device> cards = now.foreign(ip).stream().filter(Device::resolves).toList();
      if (!found.isEmpty()) {
        links.put(ip.text(), now.links(ip));
      } else if (lookups++ >= LOOKUPS_MAX) {
        continue;
      } else if (!host.isLocal(ip.address())) {
        findings.add(missing(service.announce()), ip);
        continue;
      }
      if (cards.stream().anyMatch(used::contains)) {
        cards.forEach(card -> findings.add(AddressFindings.onCard(card.name()), ip));
      } else if (!ip.isIpv6()) {
        boolean hostScope = found.stream().allMatch(Address::hostScope);
        used.stream()
            .map(device -> rules.leak(device, hostScope))
            .filter(Objects::nonNull)
            .findFirst()
            .ifPresent(leak -> findings.add(AddressFindings.answered(leak), ip));
      }
    }
  }

  private static AddressFindings.Kind missing(Announce announce) {
    if (!announce.isRouted()) {
      return AddressFindings.MISSING;
    }
    return announce.ownerOnly()
        ? AddressFindings.MISSING_ROUTED_TO_OWNER
        : AddressFindings.MISSING_ROUTED;
  }

  private void managed(ServiceIp ip, boolean denied) {
    foreign(ip, now, findings);
    if (denied) {
      findings.add(AddressFindings.DENIED, ip);
    } else if (!ip.isIpv6()) {
      String leak = rules.leakAfterRaising(now.devices().values());
      if (leak != null) {
        findings.add(AddressFindings.unsafe(leak), ip);
      }
    } else if (!host.hasIpv6()) {
      findings.add(AddressFindings.NO_IPV6, ip);
    }
  }

  /** Reports a managed IP that the operator or another program has put on a link. */
  public static void foreign(ServiceIp ip, HostSnapshot now, AddressFindings findings) {
    for (Device device : now.foreign(ip)) {
      String name = device.name();
      findings.add(
          device.resolves() ? AddressFindings.onCard(name) : AddressFindings.permanent(name), ip);
    }
  }

  public AddressFindings findings() {
    return findings;
  }

  public List<Problem> problems() {
    return findings.problems();
  }

  /** Returns the links that have each unmanaged IP. */
  public Map<String, List<String>> links() {
    return links;
  }
}
