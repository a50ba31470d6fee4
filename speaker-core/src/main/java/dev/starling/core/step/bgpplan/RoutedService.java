package dev.starling.core.step.bgpplan;

import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A service that routers reach by BGP or by a static route. Services may share an IP.
 *
 * <p>A service is also in {@code Plan.services} if it needs an owner: if it is announced on layer
 * 2, or is {@code ownerOnly}. Without layer 2 its only link there is {@code ServicePlan.ROUTED}.
 *
 * @param name as in the plan, the placement rules and the health results
 * @param advertisements empty if it has only static routes
 * @param gatesStaticBfd whether the static BFD sessions are down while this node cannot serve it
 * @param ownerOnly whether only the elected owner of an IP announces it
 * @param unique whether a side without a quorum withdraws it
 * @param ineligible why this node never announces it, in one camelCase word; empty if it may
 */
public record RoutedService(
    String name,
    SortedSet<ServiceIp> ips,
    List<Advertisement> advertisements,
    boolean gatesStaticBfd,
    boolean ownerOnly,
    boolean unique,
    String ineligible) {
  public RoutedService {
    ips = Collections.unmodifiableSortedSet(new TreeSet<>(ips));
    advertisements = List.copyOf(advertisements);
  }

  public boolean isEligible() {
    return ineligible.isEmpty();
  }
}
