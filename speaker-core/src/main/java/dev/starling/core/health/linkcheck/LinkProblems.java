package dev.starling.core.health.linkcheck;

import dev.starling.core.LinkState;
import dev.starling.core.ServicePlan;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Puts the failed link checks into words. */
final class LinkProblems {
  static final String DEMOTED = " This node owns the IPs there only if no other node can.";

  private LinkProblems() {}

  /**
   * Reports a service with an IP none of whose interfaces exists on this node. A file may name the
   * interfaces of other hosts too, so one that is absent is no fault.
   */
  static List<Problem> absent(
      String node,
      List<ServicePlan> services,
      Map<ServiceIp, SortedSet<String>> ipLinks,
      Map<String, LinkState> links) {
    for (ServicePlan service : services) {
      for (ServiceIp ip : service.ips()) {
        SortedSet<String> names = service.linksOf(node, ip, ipLinks);
        if (!names.isEmpty()
            && names.stream().map(links::get).allMatch(link -> link != null && !link.present())) {
          return List.of(
              ProblemCode.INTERFACE_MISSING.of(
                  "This host has no interface %s, which the service %s names, so it cannot own that service's IPs."
                      .formatted(
                          join(names.stream().filter(links::containsKey).toList(), " or "),
                          service.name()),
                  "Correct `interfaces` in the settings file (`ip link` lists the names), or leave this host out with `nodes`."));
        }
      }
    }
    return List.of();
  }

  static List<Problem> of(SortedMap<String, LinkEvidence> evidence, Demotion demotion) {
    List<String> lost = new ArrayList<>();
    demotion
        .addressless()
        .forEach(
            (link, subnets) ->
                lost.add("%s has no address in %s".formatted(link, join(subnets, " or "))));
    List<String> dead = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    List<String> unwitnessed = new ArrayList<>();
    evidence.forEach(
        (link, of) -> {
          if (of.silent() && of.reach() == Reach.PEER) {
            unwitnessed.add(join(of.witnesses(), " and ") + " on " + link);
          } else if (of.dead() || of.silent()) {
            (of.dead() ? dead : silent).add(describe(link, of));
          }
        });
    return Stream.of(
            problem(
                ProblemCode.ADDRESS_LOST,
                "The interface %s, so the host cannot reply to clients there." + DEMOTED,
                lost,
                "Give the interface an address in that subnet (check DHCP and the VLAN). If the address has moved to a bridge or macvlan, name that interface in `interfaces`."),
            problem(
                ProblemCode.LINK_DEAD,
                "The interface %s." + DEMOTED,
                dead,
                "Check the switch port: its VLAN, its uplink, and whether spanning tree still blocks it. The IPs return when the link answers."),
            problem(
                ProblemCode.LINK_SILENT,
                "The interface %s. No other node has a better link, so no IP has moved.",
                silent,
                "Check the switch and the router of that network. If it has no gateway, name a neighbour as `witness`, so that the nodes can tell whose link is dead."),
            problem(
                ProblemCode.WITNESS_SILENT,
                "The witness %s does not answer. If this node also loses its peers, it may stop serving.",
                unwitnessed,
                "Check that host, or name a neighbour that is always on as `witness`."))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<Problem> problem(
      ProblemCode cause, String message, List<String> subjects, String remedy) {
    return subjects.isEmpty()
        ? Optional.empty()
        : Optional.of(cause.of(message.replace("%s", join(subjects, "; ")), remedy));
  }

  private static String describe(String link, LinkEvidence of) {
    String witnesses = join(of.witnesses(), " or ");
    if (of.reach() != Reach.NONE) {
      return "%s reaches peers but not its witness %s, while another node reaches its own"
          .formatted(link, witnesses);
    }
    return "%s has a carrier, but gets no reply from %sany peer"
        .formatted(link, witnesses.isEmpty() ? "" : witnesses + " or from ");
  }

  private static String join(Collection<?> items, String separator) {
    return items.stream().map(Object::toString).collect(Collectors.joining(separator));
  }
}
