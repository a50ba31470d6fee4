package dev.starling.core.announce.l2;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.nodes.DescribedHost;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.ledger.Evidence;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the stall grace to a last owner outside the view, while this speaker has no quorum. The
 * grace begins with a head start, or when the owner stops answering for an IP. It lasts while the
 * owner's host answers and its speaker does not, because that speaker may stall or restart.
 */
public final class HiddenOwners implements Part {
  private static final long INTERVAL_NANOS = 100_000_000L;
  private static final int GRACES_MAX = 8;

  private final StepContext step;
  private final LocalNode local;
  private final OwnerTable table;
  private final NodeRecords nodes;
  private final SortedMap<String, Long> graceEnds = new TreeMap<>();

  /** For each of those graces, the MAC address that has replied on each link. */
  private final Map<String, Map<String, MacAddress>> replies = new HashMap<>();

  private Set<String> withHeadStart = Set.of();
  private long dueNanos = Instants.NEVER;
  private boolean newReply;

  public HiddenOwners(StepContext step, LocalNode local, OwnerTable table, NodeRecords nodes) {
    this.step = step;
    this.local = local;
    this.table = table;
    this.nodes = nodes;
  }

  /** Whether the node had this MAC address when it was last a member. */
  private boolean hasMac(@Nullable String node, String mac) {
    DescribedHost host = nodes.host(node);
    return host != null && host.hasMac(mac);
  }

  /** A speaker that has just started knows no last owner, so any host may be that. */
  boolean isByLastOwner(Event.ForeignClaim claim) {
    String last = table.ledger.lastOwner(claim.ip());
    return last == null || hasMac(last, claim.mac());
  }

  Set<MacAddress> peerMacs() {
    return nodes.hosts().stream().flatMap(it -> it.macs().stream()).collect(Collectors.toSet());
  }

  void fellSilent(ServiceIp ip, long nowNanos) {
    begin(table.ledger.lastOwner(ip), nowNanos);
  }

  private void begin(@Nullable String node, long nowNanos) {
    if (node != null && graceEnds.size() < GRACES_MAX) {
      graceEnds.putIfAbsent(node, nowNanos + step.stallGraceNanos());
    }
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.report(Event.ForeignClaim.class, (it, now, _) -> it.states() && claimHeard(it, now));
    on.report(Event.ProbeAnswered.class, (it, now, _) -> probeAnswered(it, now));
  }

  /** Returns false for a member's claim while no grace runs. */
  private boolean claimHeard(Event.ForeignClaim claim, long nowNanos) {
    boolean matters = !graceEnds.isEmpty() || local.members().memberWithMac(claim.mac()) == null;
    if (matters) {
      nodes.hosts().stream()
          .filter(host -> host.hasMac(claim.mac()))
          .forEach(host -> answered(host.node(), nowNanos));
      followOutsider(claim);
    }
    return matters;
  }

  /** Returns whether any grace runs. */
  private boolean probeAnswered(Event.ProbeAnswered reply, long nowNanos) {
    for (var grace : graceEnds.entrySet()) {
      if (hasMac(grace.getKey(), reply.mac().toString())) {
        long endNanos = Instants.earlier(grace.getValue(), nowNanos + 3 * INTERVAL_NANOS);
        table.tenures.apply(new Evidence.Hidden(grace.getKey(), endNanos));
        var byLink = replies.computeIfAbsent(grace.getKey(), _ -> new HashMap<>());
        newReply |= byLink.put(reply.link(), reply.mac()) == null;
      }
    }
    return !graceEnds.isEmpty();
  }

  /** An owner that resumes claims each IP when its kernel is ready, so the others may be late. */
  private void answered(String node, long nowNanos) {
    if (graceEnds.remove(node) != null && table.reservations.hasHeadStart(node)) {
      table.tenures.apply(new Evidence.Hidden(node, nowNanos + Delays.RESUME_NANOS));
    }
  }

  /** An IP may have moved on the other side of a partition. */
  private void followOutsider(Event.ForeignClaim claim) {
    if (table.serviceOf(claim.ip()) == null || local.members().memberWithMac(claim.mac()) != null) {
      return;
    }
    for (DescribedHost host : nodes.hosts()) {
      if (host.hasMac(claim.mac())) {
        // That node has the whole service, even if its file lacks one of the IPs.
        Stream.concat(Stream.of(claim.ip()), table.standings().together(claim.ip()).stream())
            .map(
                ip ->
                    new Evidence.AnnouncedOutside(ip, host.node(), !table.owners().containsKey(ip)))
            .forEach(table.tenures::apply);
      }
    }
  }

  /** Begins and ends graces, and probes their hosts. */
  void update(boolean lacksQuorum, long nowNanos, StepEffects out) {
    boolean applies = lacksQuorum && !local.isolation().isCutOff();
    // A quorum's verdict stands once a peer has confirmed the view, even if that quorum ends.
    boolean confirmed = !lacksQuorum && step.hasLease() && local.members().confirmedMembers() > 1;
    boolean due = dueNanos == Instants.NEVER || Instants.hasCome(dueNanos, nowNanos);
    graceEnds.values().removeIf(end -> !applies || Instants.hasCome(end, nowNanos));
    Set<String> before = withHeadStart;
    withHeadStart = new HashSet<>();
    for (DescribedHost host : nodes.hosts()) {
      if ((applies || confirmed) && table.reservations.hasHeadStart(host.node())) {
        withHeadStart.add(host.node());
        if (applies && !before.contains(host.node())) {
          begin(host.node(), nowNanos);
        }
      }
      if (due && graceEnds.containsKey(host.node())) {
        for (MacAddress mac : host.macs()) {
          host.addresses().forEach((link, ip) -> out.frame(new Effect.ProbeLink(link, ip, mac)));
        }
      }
    }
    replies.keySet().removeIf(node -> !graceEnds.containsKey(node) || nodes.host(node) == null);
    dueNanos = graceEnds.isEmpty() ? Instants.NEVER : due ? nowNanos + INTERVAL_NANOS : dueNanos;
  }

  /** Returns true once after a host has first replied on a link. */
  boolean pollNewReply() {
    boolean before = newReply;
    newReply = false;
    return before;
  }

  /**
   * Returns the MAC address by link with which this speaker may answer for a reserved IP. Only one
   * of a pair may: a third speaker would take the answers for the owner's, and end its own grace.
   */
  Map<String, MacAddress> proxyMacs(ServiceIp ip) {
    String owner = table.ledger.lastOwner(ip);
    return owner != null && table.reservations.isHidden(owner) && step.expected().size() == 2
        ? replies.getOrDefault(owner, Map.of())
        : Map.of();
  }

  @Override
  public long deadlineNanos() {
    return dueNanos;
  }
}
