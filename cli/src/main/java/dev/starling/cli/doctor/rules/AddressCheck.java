package dev.starling.cli.doctor.rules;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.cli.check.HostWarning;
import dev.starling.election.ServiceIp;
import dev.starling.membership.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares the addresses and interfaces of the settings with those of the host. */
public final class AddressCheck {
  private static final int COMMANDS_MAX = 16;

  private AddressCheck() {}

  /**
   * The service IPs that the kernel treats in a special way.
   *
   * @param notLocal those whose packets it would not accept
   * @param gateways those that are a default gateway
   */
  public record Routes(List<ServiceIp> notLocal, List<ServiceIp> gateways) {}

  /**
   * Judges the host.
   *
   * @param warnings what {@code starling check} says about this host
   */
  public static List<Finding> judge(
      HostFacts host, List<Target> targets, Routes routes, List<HostWarning> warnings) {
    List<Finding> found = new ArrayList<>();
    for (HostWarning warning : warnings) {
      String remedy = "Correct the settings, or this host's network.";
      if (warning.kind() == HostWarning.Kind.UNUSABLE) {
        found.add(Topic.ADDRESSES.failure(warning.text(), remedy));
      } else if (warning.kind() == HostWarning.Kind.MISPLACED) {
        found.add(Topic.ADDRESSES.warning(warning.text(), remedy));
      }
    }
    targets.stream()
        .flatMap(target -> target.links().stream())
        .distinct()
        .map(name -> host.links().getOrDefault(name, LinkInfo.absent(name)))
        .filter(link -> link.present() && !link.usable() && !link.name().equals("lo"))
        .forEach(link -> found.add(unusable(link)));
    if (!routes.gateways().isEmpty()) {
      found.add(
          Topic.ADDRESSES.warning(
              "This host's default gateway is a service IP: " + Phrases.some(routes.gateways()),
              "Give the service an unused IP, unless the speakers' hosts are the routers."));
    }
    if (!routes.notLocal().isEmpty()) {
      found.add(onNoLink(host, routes.notLocal()));
    }
    return Topic.ADDRESSES.orPass(found, "The addresses and interfaces of the settings exist.");
  }

  /** On Kubernetes the nodes may be in several subnets, so only the owner's subnets matter. */
  public static List<Finding> ofOwned(HostFacts host, List<Target> targets, SpeakerView view) {
    Map<ServiceIp, String> owners = view.owners();
    List<ServiceIp> outside =
        targets.stream()
            .filter(target -> view.node().equals(owners.get(target.ip())))
            .filter(each -> each.links().stream().noneMatch(link -> host.isOnLink(each.ip(), link)))
            .map(Target::ip)
            .toList();
    return outside.isEmpty()
        ? List.of()
        : List.of(
            Topic.ADDRESSES.warning(
                "This node owns " + Phrases.some(outside) + ", but has no link in that subnet.",
                "Use addresses of the nodes' subnet, unless a router sends these to the segment."));
  }

  /** Returns the cause for a link that is not usable. */
  public static String whyUnusable(LinkInfo link) {
    if (!link.present()) {
      return "no such interface";
    }
    if (!link.obstacle().isEmpty()) {
      return link.obstacle();
    }
    return link.up() ? "no carrier" : "the link is down";
  }

  private static Finding unusable(LinkInfo link) {
    return Topic.ADDRESSES
        .failure(
            link.name() + " cannot announce: " + whyUnusable(link) + ".",
            "Repair the link, or name another one in the settings.")
        .fixedBy(link.up() ? "" : "ip link set " + ShellWords.word(link.name()) + " up");
  }

  private static Finding onNoLink(HostFacts host, List<ServiceIp> ips) {
    List<String> commands = new ArrayList<>();
    if (ips.stream().anyMatch(ip -> !ip.isIpv6())) {
      commands.add(KernelArpCheck.silencing(host));
    }
    ips.forEach(
        ip -> commands.add("ip address add " + ip + (ip.isIpv6() ? "/128" : "/32") + " dev lo"));
    return Topic.ADDRESSES
        .warning(
            "No link of this host has " + Phrases.some(ips) + ", so the kernel drops its packets.",
            "Set 'address: owner' for the service ('healthy' if it is routed), or put the IP on lo."
                + " Ignore this if nftables takes the packets.")
        .fixedBy(ips.size() > COMMANDS_MAX ? "" : String.join(" && ", commands));
  }
}
