package dev.starling.core.absence.restart;

import dev.starling.core.Event;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.cluster.nodes.InGrace;
import dev.starling.core.cluster.nodes.MissedGrace;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.cluster.nodes.Restart;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.ledger.Evidence;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps the IPs of an owner that restarts without a grace, because this speaker or a peer was cut
 * off when it left.
 *
 * <p>In a <i>restart grace</i> the peers answer in the name of a node whose speaker restarts. That
 * needs all candidates to agree. Suppose that n1 restarts while n3 is down, and n3 then returns. n3
 * has not seen n1 leave, so the merge ends the grace. Without this class a standby would then claim
 * the IPs, and be promoted in the place of a healthy n1, seconds before n1's speaker is back. The
 * scripts {@code standby-returns-in-a-restart} and {@code merge-ends-a-grace} show that.
 *
 * <p>So the IPs are <i>reserved</i>: no node claims them, and none answers for them. A speaker that
 * saw n1 leave declares that in its {@link RestartField}, from which n3 learns to wait, and n1's
 * next speaker learns which IPs it had. The wait ends when that speaker has settled, when another
 * host announces one of the IPs, or when the time is up. Once all candidates have declared the
 * restart, the ordinary grace resumes ({@link #resume}).
 */
final class MissedRestarts {
  /** No node probes such a host, so the wait for its next speaker is short. */
  static final long ARRIVAL_NANOS = 5_000_000_000L;

  private final MemberTable members;
  private final PeerField<RestartField> peers;
  private final OwnerTable table;
  private final NodeRecords nodes;
  private final SortedMap<Long, List<ServiceIp>> declared = new TreeMap<>();
  private Map<ServiceIp, String> owners = Map.of();

  /** Until when a peer's report of a restart makes this speaker wait, after the last merge. */
  private long mergeEndNanos = Instants.NEVER;

  /**
   * Whether a start or a merge has brought peers, which may honour graces that are unknown here.
   */
  private boolean merged = true;

  MissedRestarts(
      MemberTable members, NodeRecords nodes, PeerField<RestartField> peers, OwnerTable table) {
    this.members = members;
    this.nodes = nodes;
    this.peers = peers;
    this.table = table;
  }

  /** A member has left without a sign of a restart, or a merge has discarded its description. */
  void left(Restart.Departure departure, long nowNanos) {
    long endNanos = Instants.after(nowNanos, departure.graceMillis());
    add(new MissedGrace(departure, endNanos, Instants.NEVER));
  }

  /** A member has returned in a merge, and has crashed before it could describe itself again. */
  void crashed(String node, MemberId member, long nowNanos) {
    if (nodes.restart(node) instanceof MissedGrace departed
        && departed.departure.member().equals(member)) {
      departed.arrivalNanos = nowNanos + ARRIVAL_NANOS;
    }
  }

  /** A merge has ended a grace, because the other side did not know of it. */
  void interrupted(InGrace absent, long nowNanos) {
    var departed = new MissedGrace(absent.departure(), absent.endNanos, nowNanos + ARRIVAL_NANOS);
    for (ServiceIp ip : absent.moved) {
      if (departed.moved.add(ip)) {
        departed.moved.addAll(table.standings().together(ip));
      }
    }
    add(departed);
  }

  /** Stores a missed grace. If the list is full, those of nodes that are still members give way. */
  private void add(MissedGrace departed) {
    Predicate<MissedGrace> present = it -> members.members().contains(it.departure.member());
    if (nodes.missedGraces().size() >= RestartField.ABSENT_MAX && !present.test(departed)) {
      end(present);
    }
    if (nodes.missedGraces().size() < RestartField.ABSENT_MAX) {
      nodes.setRestart(departed.departure.node(), departed);
      owners = new HashMap<>();
    }
  }

  private void end(Predicate<MissedGrace> over) {
    nodes.missedGraces().stream()
        .filter(over)
        .forEach(each -> nodes.setRestart(each.departure.node(), Restart.NONE));
  }

  void subscribe(Subscriptions on) {
    on.change(Event.ViewInstalled.class, (it, now, _) -> viewInstalled(it.view(), now));
    on.report(Event.ForeignClaim.class, (it, _, _) -> it.states() && announced(it));
  }

  private void viewInstalled(View view, long nowNanos) {
    if (view.isMerge()) {
      merged = true;
      mergeEndNanos = nowNanos + ARRIVAL_NANOS;
      nodes.missedGraces().forEach(MissedGrace::merged);
    }
  }

  /** Returns whether a missed grace may have ended. */
  private boolean announced(Event.ForeignClaim claim) {
    if (nodes.missedGraces().isEmpty()) {
      return false;
    }
    end(each -> each.ips().contains(claim.ip()) && !each.departure.hasMac(claim.mac()));
    return true;
  }

  /** Whether no grace is missed, and no merge may reveal one. */
  boolean isIdle() {
    return !merged && nodes.missedGraces().isEmpty();
  }

  /**
   * Ends the missed graces that are over, and reserves the IPs of the nodes that are still awaited:
   * first of those that this speaker saw leave, and then of those that only its peers report.
   */
  void update(long nowNanos) {
    declared.clear();

    table.tenures.apply(new Evidence.RestartsReviewed(this::isStarting, nowNanos));
    boolean joining =
        merged && peers.all().anyMatch(each -> each.resuming() || !each.absent().isEmpty());
    merged = joining || (merged && (!members.hasAllFields() || members.others().isEmpty()));
    if (nodes.missedGraces().isEmpty() && !joining) {
      return;
    }
    Map<String, MemberId> present = new HashMap<>();
    members.others().forEach(member -> present.put(members.nameOf(member), member));
    end(each -> isOver(each, present, nowNanos));
    if (table.hasRefusals()) {
      // The refusal that shows a service's move ends when its new owner restarts.
      followOwners();
    }
    Map<String, Long> until = new HashMap<>();
    for (MissedGrace each : nodes.missedGraces()) {
      if (present.containsValue(each.departure.member())) {
        continue;
      }
      boolean joined = present.containsKey(each.departure.node());
      boolean justMerged = isRunning(mergeEndNanos, nowNanos);
      if (justMerged) {
        each.followReport(isDeclared(each.departure.node()));
      }
      long arrivalNanos = justMerged && each.isReportAdopted() ? mergeEndNanos : each.arrivalNanos;
      if (joined || isRunning(arrivalNanos, nowNanos)) {
        followOwners();
        if (!each.ips().isEmpty()) {
          until.put(
              each.departure.node(),
              joined ? each.endNanos : Instants.earlier(arrivalNanos, each.endNanos));
          declared.put(each.departure.member().node(), each.declared());
        }
      }
    }
    for (String node : joining ? members.knownNodes() : List.<String>of()) {
      MemberId member = present.get(node);
      if (!(nodes.restart(node) instanceof InGrace)
          && (isDeclared(node) || resumesUnseen(node))
          && (member == null ? isRunning(mergeEndNanos, nowNanos) : isStarting(member))) {
        until.merge(node, member == null ? mergeEndNanos : Instants.NEVER, Instants::earlier);
      }
    }
    until.forEach(
        (node, end) -> table.tenures.apply(new Evidence.Restarting(node, heldBy(node), end)));
  }

  /** Whether the node has declared its restart, and its IPs wait for its next speaker. */
  boolean isAwaited(String node) {
    return nodes.restart(node) instanceof MissedGrace departed
        && departed.departure.planned()
        && declared.containsKey(departed.departure.member().node());
  }

  private Set<ServiceIp> heldBy(String node) {
    return peers
        .all()
        .flatMap(each -> each.absent().getOrDefault(MemberId.hash(node), List.of()).stream())
        .collect(Collectors.toSet());
  }

  /**
   * Whether a member has kept IPs through a restart that no other speaker has lived through. A
   * settled peer may serve them meanwhile, and a move from that peer must not wait.
   */
  private boolean resumesUnseen(String node) {
    return peers.of(node).resuming()
        && members.others().stream().noneMatch(it -> members.descriptionOf(it).settled());
  }

  private boolean isDeclared(String node) {
    return peers.all().anyMatch(each -> each.absent().containsKey(MemberId.hash(node)));
  }

  /**
   * Returns the graces that this speaker and exactly the settled peers have declared, and forgets
   * them.
   */
  List<InGrace> resume(Function<String, SortedMap<String, ServiceIp>> addresses) {
    List<InGrace> resumed = new ArrayList<>();
    for (MissedGrace each : nodes.missedGraces()) {
      long hash = each.departure.member().node();
      Predicate<MemberId> agrees =
          it ->
              it.node() == hash
                  ? isStarting(it)
                  : members.hasFields(it)
                      && members.descriptionOf(it).settled()
                          == peers.of(members.nameOf(it)).absent().containsKey(hash);
      if (declared.containsKey(hash)
          && (isDeclared(each.departure.node()) || members.others().isEmpty())
          && members.others().stream().allMatch(agrees)) {
        long leftNanos = Instants.after(each.endNanos, -each.departure.graceMillis());
        // The link may have been down at the departure.
        var departure = each.departure.at(addresses.apply(each.departure.node()));
        var absent = new InGrace(departure, Set.copyOf(members.members()), leftNanos);
        table.rankings().keySet().stream()
            .filter(ip -> !each.ips().contains(ip))
            .forEach(absent.moved::add);
        table.tenures.apply(new Evidence.LeftFree(each.ips()));
        nodes.setRestart(each.departure.node(), Restart.NONE);
        resumed.add(absent);
      }
    }
    return resumed;
  }

  private static boolean isRunning(long endNanos, long nowNanos) {
    return endNanos != Instants.NEVER && endNanos - nowNanos > 0;
  }

  private boolean isOver(MissedGrace each, Map<String, MemberId> present, long nowNanos) {
    MemberId member = present.get(each.departure.node());
    // A speaker that has merged gets no ordinary grace until it has settled and sent its fields.
    boolean back =
        member != null
            && !isStarting(member)
            && (members.hasFields(member) || !member.equals(each.departure.member()));
    return back || Instants.hasCome(each.endNanos, nowNanos);
  }

  private boolean isStarting(String node) {
    return members.others().stream()
        .anyMatch(it -> members.nameOf(it).equals(node) && isStarting(it));
  }

  private boolean isStarting(MemberId member) {
    return !members.descriptionOf(member).settled() && !members.descriptionOf(member).draining();
  }

  /** Recomputes which IPs wait for each node, if the election has changed. */
  @SuppressWarnings("ReferenceEquality") // called in each step, and there may be thousands of IPs
  private void followOwners() {
    if (owners != table.owners()) {
      owners = table.owners();
      Map<String, List<ServiceIp>> last = table.lastOwned();
      for (MissedGrace each : nodes.missedGraces()) {
        String node = each.departure.node();
        List<ServiceIp> ips = last.getOrDefault(node, List.of());
        ips.stream().filter(ip -> hasServiceMoved(ip, node)).forEach(each.moved::add);
        each.setIps(ips);
      }
    }
  }

  /** An IP stays vacant if its {@code together} service moves to a node whose file lacks it. */
  private boolean hasServiceMoved(ServiceIp ip, String node) {
    return table.isRefused(ip)
        && table.standings().together(ip).stream()
            .map(table.ledger::lastOwner)
            .anyMatch(last -> last != null && !last.equals(node));
  }

  /** Returns, by the hash of each node that this speaker saw leave, the IPs for it to hold. */
  SortedMap<Long, List<ServiceIp>> declared() {
    return declared;
  }
}
