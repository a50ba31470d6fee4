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
 * @param delivery usually null; else the word for an optional feature that has something outside
 *     the cluster deliver the IPs to their owner. The links then decide only which nodes are
 *     candidates, and answer no ARP or NDP for the service
 */
public record ServicePlan(
    String name,
    SortedSet<ServiceIp> ips,
    @Nullable ServiceIp key,
    Eligibility eligibility,
    boolean unique,
    SortedMap<String, String> why,
    @Nullable String delivery) {
  /** Stands among {@link Terms#links} for every link with {@link LinkState#general}. */
  public static final String ANY_LINK = "*";

  /**
   * The only link of a service that has an owner but is not announced on layer 2. A node has it
   * while it can reach a router. No interface can have this name.
   */
  public static final String ROUTED = "bgp/static";

  /** Copies the IPs. */
  public ServicePlan {
    ips = Collections.unmodifiableSortedSet(new TreeSet<>(ips));
  }

  /** Creates a service that the nodes announce themselves. */
  public ServicePlan(
      String name,
      SortedSet<ServiceIp> ips,
      @Nullable ServiceIp key,
      Eligibility eligibility,
      boolean unique,
      SortedMap<String, String> why) {
    this(name, ips, key, eligibility, unique, why, null);
  }

  /** Returns this service with an external {@link #delivery}. */
  public ServicePlan deliveredBy(String word) {
    return new ServicePlan(name, ips, key, eligibility, unique, why, word);
  }

  /**
   * Returns link names of this service in the form that other speakers and tools read. The status
   * and the digest of a service list have no field for the {@link #delivery}, and list its word
   * among the links.
   */
  public SortedSet<String> asPublished(SortedSet<String> links) {
    if (delivery == null || links.isEmpty()) {
      return links;
    }
    SortedSet<String> all = new TreeSet<>(links);
    all.add(delivery);
    return all;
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
    return hasLink(ROUTED) || isDelivered();
  }

  /** Whether something outside the cluster delivers the service's IPs to their owner. */
  public boolean isDelivered() {
    return delivery != null;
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
