package dev.starling.core;

import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.election.Terms;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One service of a {@link Plan}.
 *
 * @param name the name in the log and the status
 * @param ips its IPs; no other service has any of them
 * @param key the IP that is hashed for all of its IPs, so that they have one owner; null to elect
 *     each IP separately
 * @param eligibility the nodes that may own the IPs, and their links; services may share one
 * @param unique whether a side without a quorum stays silent
 * @param why for some or all of the ineligible nodes, the reason in one word. Services may share
 *     the map: it is not copied, and must not be modified
 */
public record ServicePlan(
    String name,
    SortedSet<ServiceIp> ips,
    @Nullable ServiceIp key,
    Eligibility eligibility,
    boolean unique,
    SortedMap<String, String> why) {
  /** Stands among {@link Terms#links} for every link with {@link LinkState#general}. */
  public static final String ANY_LINK = "*";

  /**
   * The only link of a service that has an owner but is not announced on layer 2. A node has it
   * while it can reach a router. No interface can have this name.
   */
  public static final String ROUTED = "bgp/static";

  /**
   * Stands among the links of a service that a provider routes. No node has it: the other links
   * decide which nodes are candidates, but answer no ARP or NDP for the service.
   */
  public static final String PROVIDED = "provider/api";

  /** Copies the IPs. */
  public ServicePlan {
    ips = Collections.unmodifiableSortedSet(new TreeSet<>(ips));
  }

  /** Creates a service whose IPs are elected separately, on the same terms for all nodes. */
  public static ServicePlan alike(
      String name,
      SortedSet<ServiceIp> ips,
      SortedSet<String> links,
      @Nullable SortedSet<String> nodes,
      boolean unique) {
    return new ServicePlan(
        name, ips, null, Eligibility.alike(nodes, links), unique, Collections.emptySortedMap());
  }

  /** Returns the IP that is hashed to elect the owner of {@code ip}. */
  public ServiceIp keyOf(ServiceIp ip) {
    return key == null ? ip : key;
  }

  /** Returns the service's link names on {@code node}; empty if the node is not eligible. */
  public SortedSet<String> linksOf(String node) {
    Terms terms = eligibility.of(node);
    return terms == null ? Collections.emptySortedSet() : terms.links();
  }

  /** Returns the link names of one IP on {@code node}, given {@code LinkPolicy.ipLinks}. */
  public SortedSet<String> linksOf(
      String node, ServiceIp ip, Map<ServiceIp, SortedSet<String>> ipLinks) {
    SortedSet<String> all = linksOf(node);
    return all.isEmpty() || ipLinks.isEmpty() ? all : ipLinks.getOrDefault(ip, all);
  }

  /** Whether the service has an owner but is not announced on layer 2. */
  public boolean isRouted() {
    return hasLink(ROUTED) || isProvided();
  }

  /** Whether a provider routes the service's IPs to their owner. */
  public boolean isProvided() {
    return hasLink(PROVIDED);
  }

  private boolean hasLink(String name) {
    return switch (eligibility) {
      case Eligibility.Anybody(Terms terms) -> terms.links().contains(name);
      case Eligibility.Listed(SortedMap<String, Terms> nodes) ->
          !nodes.isEmpty() && nodes.firstEntry().getValue().links().contains(name);
    };
  }

  /** Returns the policy's name, as the configuration spells it. */
  public String policy() {
    return unique ? "unique" : "available";
  }
}
