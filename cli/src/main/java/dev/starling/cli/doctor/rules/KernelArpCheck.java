package dev.starling.cli.doctor.rules;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.host.AddressFindings;
import dev.starling.settings.host.ArpRules;
import dev.starling.settings.host.HostFaults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the Services' IPs for which the kernel answers, whichever node owns them. {@link
 * HostAddressCheck} has those of a settings file.
 */
public final class KernelArpCheck {
  private static final String STRICT_ARP =
      "kubectl -n kube-system get configmap kube-proxy -o yaml"
          + " | sed 's/strictARP: false/strictARP: true/' | kubectl apply -f -"
          + " && kubectl -n kube-system rollout restart daemonset/kube-proxy";

  private final HostFacts host;
  private final ArpRules rules;
  private final Map<ServiceIp, List<HostNetwork.Address>> addresses = new HashMap<>();
  private final Map<String, List<ServiceIp>> onCards = new TreeMap<>();
  private final Map<String, List<ServiceIp>> leaks = new TreeMap<>();

  private KernelArpCheck(HostFacts host) {
    this.host = host;
    rules = new ArpRules(host.arpOfAll());
    for (HostNetwork.Address each : host.addresses()) {
      addresses.computeIfAbsent(new ServiceIp(each.ip()), _ -> new ArrayList<>()).add(each);
    }
  }

  /**
   * Judges the targets, and kube-proxy's interface.
   *
   * @param usualLinks the links on which a Service of Kubernetes is announced
   */
  public static List<Finding> judge(
      SpeakerSettings config, HostFacts host, List<Target> targets, List<String> usualLinks) {
    KernelArpCheck check = new KernelArpCheck(host);
    boolean kubernetes = config.kubernetes() != null;
    boolean ipvs = kubernetes && host.devices().stream().anyMatch(KernelArpCheck::isIpvs);
    String ipvsLeak = ipvs ? check.leak(usualLinks, false) : null;
    targets.stream().filter(_ -> kubernetes).forEach(check::examine);
    List<Finding> found = new ArrayList<>();
    check.onCards.forEach((link, ips) -> found.add(onCard(link, ips)));
    if (ipvsLeak != null) {
      found.add(strictArp(ipvsLeak));
    } else {
      check.leaks.forEach((setting, ips) -> found.add(check.leaking(setting, ips)));
    }
    if (found.isEmpty() && targets.stream().allMatch(target -> target.links().isEmpty())) {
      return List.of(
          ipvs && !usualLinks.isEmpty()
              ? Topic.KERNEL_ARP.pass("The kernel does not answer for the IPs on kube-ipvs0.")
              : Topic.KERNEL_ARP.skipped("No service IP on layer 2 is known."));
    }
    return Topic.KERNEL_ARP.orPass(
        found,
        targets.stream().anyMatch(check::isLeasedOnCard)
            ? "The kernel answers only for the IPs with address: link."
            : "The kernel answers for no service IP.");
  }

  private boolean isLeasedOnCard(Target target) {
    return addresses.getOrDefault(target.ip(), List.of()).stream()
        .anyMatch(each -> each.managed() && each.device() != HostNetwork.LOOPBACK);
  }

  private static boolean isIpvs(HostNetwork.Device device) {
    return device.name().equals(HostFaults.IPVS_LINK);
  }

  private void examine(Target target) {
    ServiceIp ip = target.ip();
    List<HostNetwork.Address> present = addresses.getOrDefault(ip, List.of());
    List<String> cards =
        present.stream()
            .filter(address -> !address.managed())
            .map(address -> host.nameOf(address.device()))
            .filter(target.links()::contains)
            .toList();
    cards.forEach(card -> onCards.computeIfAbsent(card, _ -> new ArrayList<>()).add(ip));
    if (ip.isIpv6() || !cards.isEmpty()) {
      return;
    }
    String leak =
        present.isEmpty()
            ? null
            : leak(target.links(), present.stream().allMatch(HostNetwork.Address::hostScope));
    if (leak != null) {
      leaks.computeIfAbsent(leak, _ -> new ArrayList<>()).add(ip);
    }
  }

  private @Nullable String leak(List<String> links, boolean hostScope) {
    return host.devices().stream()
        .filter(device -> links.contains(device.name()))
        .map(device -> rules.leak(device, hostScope))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** Offers no command, because clients may depend on the address, as on a master of keepalived. */
  private static Finding onCard(String link, List<ServiceIp> ips) {
    return Topic.KERNEL_ARP.failure(
        link + " has " + Phrases.some(ips) + ", so the kernel answers as well as the owner.",
        AddressFindings.ON_CARD_REMEDY);
  }

  private Finding leaking(String setting, List<ServiceIp> ips) {
    return Topic.KERNEL_ARP
        .failure(
            "The kernel uses ARP for "
                + Phrases.some(ips)
                + " while this host has the address, whichever node owns it, because "
                + setting
                + ".",
            "Set the sysctls, and keep them in a file of /etc/sysctl.d.")
        .fixedBy(silencing(host));
  }

  private static Finding strictArp(String setting) {
    return Finding.of(HostFaults.kubeProxyArp(setting)).fixedBy(STRICT_ARP);
  }

  /** Returns the command that stops ARP for addresses on lo. A link's larger value beats all's. */
  static String silencing(HostFacts host) {
    List<String> words = new ArrayList<>(List.of("sysctl -w"));
    words.add(Phrases.sysctl("all", "arp_ignore", host.arpOfAll().ignore() == 2 ? 2 : 1));
    words.add(Phrases.sysctl("all", "arp_announce", 2));
    for (HostNetwork.Device device : host.devices()) {
      if (device.resolves() && device.arp().ignore() > 2 && device.arp().ignore() != 8) {
        words.add(Phrases.sysctl(device.name(), "arp_ignore", 1));
      }
      if (device.resolves() && device.arp().announce() > 2) {
        words.add(Phrases.sysctl(device.name(), "arp_announce", 2));
      }
    }
    return String.join(" ", words);
  }
}
