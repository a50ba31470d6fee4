package dev.starling.core.announce.l2;

import dev.starling.core.Effect;
import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.LinkIps;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Probes the segment for one IP of each silent owner. A speaker that has only lost its datagrams
 * answers, and a frozen one does not.
 */
public final class SilentOwnerProbe {
  private static final long INTERVAL_NANOS = 250_000_000L;

  private final String node;
  private final OwnerTable table;
  private final LinkTable links;
  private long dueNanos = Instants.NEVER;

  public SilentOwnerProbe(String node, OwnerTable table, LinkTable links) {
    this.node = node;
    this.table = table;
    this.links = links;
  }

  /** Sends the probes that are due. Each reply arrives as a foreign claim. */
  public void update(
      Set<String> silent, SortedSet<String> usableLinks, long nowNanos, StepEffects out) {
    dueNanos =
        silent.isEmpty() ? Instants.NEVER : Instants.earlier(dueNanos, nowNanos + INTERVAL_NANOS);
    if (!Instants.hasCome(dueNanos, nowNanos)) {
      return;
    }
    dueNanos = nowNanos + INTERVAL_NANOS;
    Set<String> open = new HashSet<>(silent);
    var names = new TreeMap<ServiceIp, SortedSet<String>>();
    table
        .owners()
        .forEach(
            (ip, owner) -> {
              ServicePlan service = open.contains(owner) ? table.serviceOf(ip) : null;
              if (service != null && !service.isRouted() && !service.linksOf(node).isEmpty()) {
                open.remove(owner);
                names.put(ip, service.linksOf(node, ip, links.ipLinks()));
              }
            });
    LinkIps.of(links.resolve(usableLinks), names)
        .forEach((link, ips) -> out.frame(new Effect.Ask(link, List.copyOf(ips))));
  }

  public long deadlineNanos() {
    return dueNanos;
  }
}
