package dev.starling.cli.doctor.rules;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.cli.check.HostWarning;
import dev.starling.core.ProblemCatalog;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.election.ServiceIp;
import dev.starling.membership.ShellWords;
import dev.starling.settings.host.AddressFindings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Compares the addresses and interfaces of the settings with those of the host. */
public final class HostAddressCheck {
  private static final int COMMANDS_MAX = 16;

  private HostAddressCheck() {}

  /**
   * Judges the host.
   *
   * @param audited what the speaker's own audit finds now
   * @param warnings what {@code starling check} says about this host
   */
  public static List<Finding> judge(
      HostFacts host, List<Target> targets, AddressFindings audited, List<HostWarning> warnings) {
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
    audited.forEach(
        (problem, ips) -> found.add(Finding.of(problem).fixedBy(fix(host, problem, ips))));
    // The report drops a pass beside a failure or a warning of its check.
    found.add(Topic.ADDRESSES.pass("The addresses and interfaces of the settings exist."));
    return found;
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

  /** No command removes an address, because clients may depend on it, as on keepalived's master. */
  private static String fix(HostFacts host, Problem problem, Collection<ServiceIp> ips) {
    return switch (ProblemCatalog.kindOf(problem)) {
      case ProblemCode.ADDRESS_ANSWERED, ProblemCode.ADDRESS_UNSAFE ->
          KernelArpCheck.silencing(host);
      case ProblemCode.ADDRESS_MISSING -> ips.size() > COMMANDS_MAX ? "" : adding(host, ips);
      default -> "";
    };
  }

  private static String adding(HostFacts host, Collection<ServiceIp> ips) {
    List<String> commands = new ArrayList<>();
    if (ips.stream().anyMatch(ip -> !ip.isIpv6())) {
      commands.add(KernelArpCheck.silencing(host));
    }
    ips.forEach(
        ip -> commands.add("ip address add " + ip + (ip.isIpv6() ? "/128" : "/32") + " dev lo"));
    return String.join(" && ", commands);
  }
}
