package dev.starling.speaker.core.l2;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Effect;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.Plan;
import dev.starling.speaker.core.cluster.LocalNode;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.ownership.OwnerTable;
import dev.starling.speaker.core.step.Part;
import dev.starling.speaker.core.step.StepContext;
import dev.starling.speaker.core.step.StepEffects;
import dev.starling.speaker.core.tenure.Evidence;
import dev.starling.speaker.core.time.Delays;
import dev.starling.speaker.core.time.Instants;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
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

  private static final class Host {
    Set<MacAddress> macs = Set.of();
    Map<String, ServiceIp> addresses = Map.of();
    boolean hasHeadStart;

    /** The MAC address that has replied on each link during the grace. */
    final Map<String, MacAddress> replies = new HashMap<>();
  }

  private final StepContext step;
  private final LocalNode local;
  private final OwnerTable table;
  private final Function<String, Map<String, ServiceIp>> addresses;
  private final SortedMap<String, Host> hosts = new TreeMap<>();
  private final SortedMap<String, Long> graceEnds = new TreeMap<>();
  private long membersRevision = -1;
  private long dueNanos = Instants.NEVER;
  private boolean newReply;

  /** {@code addresses} finds a member's address on each local link. */
  public HiddenOwners(
      StepContext step,
      LocalNode local,
      OwnerTable table,
      Function<String, Map<String, ServiceIp>> addresses) {
    this.step = step;
    this.local = local;
    this.table = table;
    this.addresses = addresses;
  }

  /** Whether the node had this MAC address when it was last a member. */
  private boolean hasMac(@Nullable String node, String mac) {
    Host host = node == null ? null : hosts.get(node);
    return host != null && MacAddress.parse(mac).filter(host.macs::contains).isPresent();
  }

  /** Whether another node had this MAC address when it was last a member. */
  public boolean isPeerMac(String mac) {
    return hosts.keySet().stream().anyMatch(node -> !node.equals(step.node()) && hasMac(node, mac));
  }

  public Set<MacAddress> macsOf(String node) {
    return hosts.getOrDefault(node, new Host()).macs;
  }

  public Map<String, ServiceIp> addressesOf(String node) {
    return hosts.getOrDefault(node, new Host()).addresses;
  }

  /** A speaker that has just started knows no last owner, so any host may be that. */
  boolean isByLastOwner(Event.ForeignClaim claim) {
    String last = table.ledger.lastOwner(claim.ip());
    return last == null || hasMac(last, claim.mac());
  }

  Set<MacAddress> peerMacs() {
    return hosts.values().stream().flatMap(it -> it.macs.stream()).collect(Collectors.toSet());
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
  public void record(Event event, long nowNanos, StepEffects out) {
    if (event instanceof Event.ForeignClaim claim && claim.states()) {
      hosts.keySet().stream()
          .filter(node -> hasMac(node, claim.mac()))
          .forEach(node -> answered(node, nowNanos));
      followOutsider(claim);
    } else if (event instanceof Event.ProbeAnswered reply) {
      for (var grace : graceEnds.entrySet()) {
        if (hasMac(grace.getKey(), reply.mac().toString())) {
          long endNanos = Instants.earlier(grace.getValue(), nowNanos + 3 * INTERVAL_NANOS);
          table.tenures.apply(new Evidence.Hidden(grace.getKey(), endNanos));
          Host host = Objects.requireNonNull(hosts.get(grace.getKey()));
          newReply |= host.replies.put(reply.link(), reply.mac()) == null;
        }
      }
    }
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
    for (String node : hosts.keySet()) {
      if (hasMac(node, claim.mac())) {
        // That node has the whole service, even if its file lacks one of the IPs.
        Stream.concat(Stream.of(claim.ip()), table.standings().together(claim.ip()).stream())
            .map(ip -> new Evidence.AnnouncedOutside(ip, node, !table.owners().containsKey(ip)))
            .forEach(table.tenures::apply);
      }
    }
  }

  @Override
  public void derive(long nowNanos, StepEffects out) {
    MemberTable members = local.members();
    if (membersRevision != members.revision()) {
      membersRevision = members.revision();
      for (var member : members.macsByNode().entrySet()) {
        Host host = hosts.computeIfAbsent(member.getKey(), _ -> new Host());
        Map<String, ServiceIp> found = addresses.apply(member.getKey());
        host.macs = member.getValue();
        host.addresses = found.isEmpty() ? host.addresses : found;
      }
      hosts.keySet().retainAll(new HashSet<>(members.knownNodes()));
    }
  }

  /** Begins and ends graces, and probes their hosts. */
  void update(boolean lacksQuorum, long nowNanos, StepEffects out) {
    boolean applies = lacksQuorum && !local.isolation().isCutOff();
    // A quorum's verdict stands once a peer has confirmed the view, even if that quorum ends.
    boolean confirmed = !lacksQuorum && step.hasLease() && local.members().confirmedMembers() > 1;
    boolean due = dueNanos == Instants.NEVER || Instants.hasCome(dueNanos, nowNanos);
    graceEnds.values().removeIf(end -> !applies || Instants.hasCome(end, nowNanos));
    hosts.forEach(
        (node, host) -> {
          boolean before = host.hasHeadStart;

          host.hasHeadStart = (applies || confirmed) && table.reservations.hasHeadStart(node);
          if (applies && host.hasHeadStart && !before) {
            begin(node, nowNanos);
          }
          if (!graceEnds.containsKey(node)) {
            host.replies.clear();
          }
          for (MacAddress mac :
              due && graceEnds.containsKey(node) ? host.macs : Set.<MacAddress>of()) {
            host.addresses.forEach((link, ip) -> out.frame(new Effect.ProbeLink(link, ip, mac)));
          }
        });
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
    Host host = owner != null && table.reservations.isHidden(owner) ? hosts.get(owner) : null;
    Plan plan = step.plan();
    return host != null && plan != null && plan.expected().size() == 2 ? host.replies : Map.of();
  }

  @Override
  public long deadlineNanos() {
    return dueNanos;
  }
}
