package dev.starling.core.announce.l2;

import dev.starling.core.Effect;
import dev.starling.core.ServicePlan;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.cluster.QuorumTracker;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.cluster.nodes.SpeakerRecord.Contact;
import dev.starling.core.ownership.LinkIps;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Finds out whether the owners whose speakers are silent still serve, by an ARP or NDP request for
 * one IP of each.
 *
 * <p>Suppose that n2 hears no heartbeat of n1, whose host answers. If n1's speaker is frozen, n2
 * must take over after the stall grace. If only its datagrams are lost, n1 still answers for its
 * IPs, and should resume first. The reply tells the two apart, and arrives as a foreign claim. A
 * side that has a majority without the silent members needs no such evidence.
 */
public final class SilentOwnerProbe implements Part {
  private static final long INTERVAL_NANOS = 250_000_000L;

  private final String node;
  private final OwnerTable table;
  private final LinkTable links;
  private final LocalMemberState own;
  private final NodeRecords nodes;
  private final QuorumTracker quorums;
  private long dueNanos = Instants.NEVER;

  public SilentOwnerProbe(
      String node,
      LocalMemberState own,
      NodeRecords nodes,
      QuorumTracker quorums,
      OwnerTable table,
      LinkTable links) {
    this.node = node;
    this.own = own;
    this.nodes = nodes;
    this.quorums = quorums;
    this.table = table;
    this.links = links;
  }

  @Override
  public void derive(long nowNanos, StepEffects out) {
    Set<String> silent = Set.copyOf(nodes.namesOf(it -> it.contact() == Contact.STALLED));
    QuorumStatus quorum = quorums.at(nowNanos);
    boolean outvoted = 2 * (quorum.members() - silent.size()) > quorum.expected();
    probe(outvoted ? Set.of() : silent, own.effective().usableLinks(), nowNanos, out);
  }

  private void probe(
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

  @Override
  public long deadlineNanos() {
    return dueNanos;
  }
}
