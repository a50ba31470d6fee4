package dev.starling.core.health.linkcheck;

import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The link reports of the peers. The addresses of a node that has left the view are kept while the
 * node is expected, because its kernel answers probes without a speaker.
 */
final class PeerLinks {
  private final String self;
  private final SortedMap<String, List<LinkReport>> byNode = new TreeMap<>();
  private SortedMap<String, List<LinkReport>> current = Collections.emptySortedMap();

  PeerLinks(String self) {
    this.self = self;
  }

  /** Takes over the fields of the current members, by node, and returns whether they are new. */
  boolean update(SortedMap<String, List<LinkReport>> fields, Set<String> expected) {
    boolean changed = !fields.equals(current);
    current = fields;
    byNode.putAll(fields);
    return byNode.keySet().retainAll(expected) || changed;
  }

  /** Returns the members' reports of the segment that a local link is on. */
  List<LinkReport> reportsOf(String link, List<LinkAddress> own) {
    return ofMembers().filter(report -> isSameSegment(report, link, own)).toList();
  }

  /** Returns the subnets that the members have on their links of this name. */
  List<Subnet> subnetsOf(String link) {
    return ofMembers()
        .filter(report -> report.name().equals(link))
        .flatMap(report -> report.addresses().stream())
        .filter(address -> !address.isLinkLocal())
        .map(LinkAddress::subnet)
        .distinct()
        .toList();
  }

  /** Returns the subnets of all peers, also of those that have left. */
  SortedSet<Subnet> subnets() {
    return byNode.values().stream()
        .flatMap(List::stream)
        .flatMap(report -> report.addresses().stream())
        .filter(address -> !address.isLinkLocal())
        .map(LinkAddress::subnet)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns one address of each peer on the segment of a local link. The list starts with the next
   * node in the order of names, so that each node is probed by one other.
   */
  List<ServiceIp> targetsOf(String link, List<LinkAddress> own) {
    List<ServiceIp> targets = new ArrayList<>();
    for (var part : List.of(byNode.tailMap(self), byNode.headMap(self))) {
      for (List<LinkReport> reports : part.values()) {
        target(reports, link, own).ifPresent(targets::add);
      }
    }
    return targets;
  }

  /** Returns an address of {@code node} that a local link can probe, or null. */
  @Nullable ServiceIp targetOf(String node, String link, List<LinkAddress> own) {
    List<LinkReport> reports = byNode.get(node);
    return reports == null ? null : target(reports, link, own).orElse(null);
  }

  private static Optional<ServiceIp> target(
      List<LinkReport> reports, String link, List<LinkAddress> own) {
    return reports.stream()
        .filter(report -> isSameSegment(report, link, own))
        .flatMap(report -> report.addresses().stream())
        .map(LinkAddress::ip)
        .filter(ip -> canProbe(ip, own))
        .findFirst();
  }

  private Stream<LinkReport> ofMembers() {
    return byNode.entrySet().stream()
        .filter(each -> current.containsKey(each.getKey()))
        .flatMap(each -> each.getValue().stream());
  }

  /* An ARP probe needs no source address, and a link-local one can be made from the MAC. */
  private static boolean canProbe(ServiceIp ip, List<LinkAddress> own) {
    return ip.address().isLinkLocalAddress()
        || (isBare(own) ? !ip.isIpv6() : own.stream().anyMatch(each -> each.subnet().contains(ip)));
  }

  private static boolean isBare(List<LinkAddress> addresses) {
    return addresses.stream().allMatch(LinkAddress::isLinkLocal);
  }

  /* The same address on two nodes marks a network inside each host, such as a container bridge. */
  private static boolean isSameSegment(LinkReport report, String link, List<LinkAddress> own) {
    if (isBare(own) || isBare(report.addresses())) {
      return report.name().equals(link);
    }
    boolean shared = false;
    for (LinkAddress theirs : report.addresses()) {
      for (LinkAddress ours : own) {
        if (ours.ip().equals(theirs.ip())) {
          return false;
        }
        shared |= ours.subnet().contains(theirs.ip());
      }
    }
    return shared;
  }
}
