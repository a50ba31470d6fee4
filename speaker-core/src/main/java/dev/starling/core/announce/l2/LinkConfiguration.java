package dev.starling.core.announce.l2;

import dev.starling.core.Effect;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which plan the captures are configured for. A capture drops the announcements of an IP
 * that it does not know, so an IP stays on the links of the last confirmed plan until the next one
 * is confirmed. One request is in flight at a time, and only the latest plan waits behind it.
 */
final class LinkConfiguration {
  private final String node;
  private List<ServicePlan> confirmed = List.of();
  private Map<ServiceIp, SortedSet<String>> confirmedLinks = Map.of();
  private Map<ServiceIp, SortedSet<String>> wantedLinks = Map.of();
  private Effect.@Nullable ConfigureLinks inFlight;
  private Effect.@Nullable ConfigureLinks waiting;

  /** An index of {@link #confirmed}, which exists only while a request is in flight. */
  private @Nullable Map<ServiceIp, ServicePlan> confirmedByIp;

  LinkConfiguration(String node) {
    this.node = node;
  }

  void request(Plan plan, LinkPolicy policy, StepEffects out) {
    waiting = new Effect.ConfigureLinks(plan, policy);
    wantedLinks = policy.ipLinks();
    if (inFlight == null) {
      sendWaiting(out);
    }
  }

  /** Records that the link thread has applied the request in flight, and sends the next one. */
  void confirm(StepEffects out) {
    if (inFlight != null) {
      confirmed = inFlight.plan().services();
      confirmedLinks = inFlight.policy().ipLinks();
      confirmedByIp = null;
      sendWaiting(out);
    }
  }

  private void sendWaiting(StepEffects out) {
    inFlight = waiting;
    waiting = null;
    if (inFlight != null) {
      out.frame(inFlight);
    }
  }

  /** Returns the link names on which the captures know an IP of the current plan. */
  SortedSet<String> linksOf(ServiceIp ip, ServicePlan current) {
    ServicePlan service = inFlight == null ? current : confirmedService(ip);
    return service == null
        ? Collections.emptySortedSet()
        : service.linksOf(node, ip, confirmedLinks);
  }

  /** Whether the captures know an IP on all links of its current service. */
  boolean covers(ServiceIp ip, ServicePlan current) {
    return inFlight == null
        || linksOf(ip, current).containsAll(current.linksOf(node, ip, wantedLinks));
  }

  private @Nullable ServicePlan confirmedService(ServiceIp ip) {
    if (confirmedByIp == null) {
      Map<ServiceIp, ServicePlan> index = new HashMap<>();
      confirmed.forEach(service -> service.ips().forEach(each -> index.put(each, service)));
      confirmedByIp = index;
    }
    return confirmedByIp.get(ip);
  }
}
