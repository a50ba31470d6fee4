package dev.starling.speaker.core.restart;

import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.PeerField;
import dev.starling.speaker.core.ownership.OwnerTable;
import dev.starling.speaker.core.tenure.Evidence;
import dev.starling.speaker.core.time.Instants;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The owners that restart without a grace, because this speaker or a peer was cut off when they
 * left. While no other node has served their IPs, those stay free for the next speaker, which
 * learns its holds from this speaker. The grace resumes once all candidates agree on that.
 */
final class MissedRestarts {
  /** No node probes such a host, so the wait for its next speaker is short. */
  static final long ARRIVAL_NANOS = 5_000_000_000L;

  /** How far this speaker has followed a peer's report of a restart, since the last merge. */
  private enum Report {
    NONE,
    ADOPTED,
    WITHDRAWN
  }

  private static final class Departed {
    final AbsentNode.Departure departure;
    final long endNanos;

    /** Until when its IPs wait, even if no new speaker has joined. */
    long arrivalNanos;

    /** The IPs that its interrupted grace had given up, or whose service has moved. */
    final Set<ServiceIp> moved = new HashSet<>();

    Set<ServiceIp> ips = Set.of();
    Report report = Report.NONE;

    /** The same IPs, the held ones first, because a long list is cut short. */
    List<ServiceIp> declared = List.of();

    Departed(AbsentNode.Departure departure, long endNanos, long arrivalNanos) {
      this.departure = departure;
      this.endNanos = endNanos;
      this.arrivalNanos = arrivalNanos;
    }

    /** A withdrawal is final, or two speakers would pass the report back and forth. */
    boolean adopts(boolean reported) {
      if (report == Report.NONE && reported) {
        report = Report.ADOPTED;
      } else if (report == Report.ADOPTED && !reported) {
        report = Report.WITHDRAWN;
      }
      return report == Report.ADOPTED;
    }

    void setIps(List<ServiceIp> lastOwned) {
      ips = new HashSet<>(lastOwned);
      declared =
          Stream.concat(departure.held().stream().filter(ips::contains), lastOwned.stream())
              .distinct()
              .toList();
    }
  }

  private final MemberTable members;
  private final PeerField<RestartField> peers;
  private final OwnerTable table;
  private final SortedMap<String, Departed> byNode = new TreeMap<>();
  private final SortedMap<Long, List<ServiceIp>> declared = new TreeMap<>();
  private Map<ServiceIp, String> owners = Map.of();
  private long mergeEndNanos = Instants.NEVER;

  /**
   * Whether a start or a merge has brought peers, which may honour graces that are unknown here.
   */
  private boolean merged = true;

  MissedRestarts(MemberTable members, PeerField<RestartField> peers, OwnerTable table) {
    this.members = members;
    this.peers = peers;
    this.table = table;
  }

  /** A member has left without a sign of a restart, or a merge has discarded its description. */
  void left(AbsentNode.Departure departure, long nowNanos) {
    long endNanos = Instants.after(nowNanos, departure.graceMillis());
    add(new Departed(departure, endNanos, Instants.NEVER));
  }

  /** A member has returned in a merge, and has crashed before it could describe itself again. */
  void crashed(String node, MemberId member, long nowNanos) {
    Departed departed = byNode.get(node);
    if (departed != null && departed.departure.member().equals(member)) {
      departed.arrivalNanos = nowNanos + ARRIVAL_NANOS;
    }
  }

  /** A merge has ended a grace, because the other side did not know of it. */
  void interrupted(AbsentNode absent, long nowNanos) {
    var departed = new Departed(absent.departure, absent.endNanos, nowNanos + ARRIVAL_NANOS);
    for (ServiceIp ip : absent.moved) {
      if (departed.moved.add(ip)) {
        departed.moved.addAll(table.standings().together(ip));
      }
    }
    add(departed);
  }

  private void add(Departed departed) {
    Predicate<Departed> present = it -> members.members().contains(it.departure.member());
    if (byNode.size() >= RestartField.ABSENT_MAX && !present.test(departed)) {
      byNode.values().removeIf(present);
    }
    if (byNode.size() < RestartField.ABSENT_MAX) {
      byNode.put(departed.departure.node(), departed);
      owners = new HashMap<>();
    }
  }

  void handle(Event event, long nowNanos) {
    if (event instanceof Event.ViewInstalled(View view) && view.isMerge()) {
      merged = true;
      mergeEndNanos = nowNanos + ARRIVAL_NANOS;
      byNode.values().forEach(each -> each.report = Report.NONE);
    } else if (event instanceof Event.ForeignClaim claim && claim.states()) {
      byNode
          .values()
          .removeIf(each -> each.ips.contains(claim.ip()) && !each.departure.hasMac(claim.mac()));
    }
  }

  /**
   * Derives the reservations.
   *
   * @param hasGrace tests whether this speaker honours an ordinary grace of a node
   */
  void update(Predicate<String> hasGrace, long nowNanos) {
    declared.clear();

    table.tenures.apply(new Evidence.RestartsReviewed(this::isStarting, nowNanos));
    boolean joining =
        merged && peers.all().anyMatch(each -> each.resuming() || !each.absent().isEmpty());
    merged = joining || (merged && (!members.hasAllFields() || members.others().isEmpty()));
    if (byNode.isEmpty() && !joining) {
      return;
    }
    Map<String, MemberId> present = new HashMap<>();
    members.others().forEach(member -> present.put(members.nameOf(member), member));
    byNode.values().removeIf(each -> isOver(each, present, hasGrace, nowNanos));
    if (table.hasRefusals()) {
      // The refusal that shows a service's move ends when its new owner restarts.
      followOwners();
    }
    Map<String, Long> until = new HashMap<>();
    for (Departed each : byNode.values()) {
      if (present.containsValue(each.departure.member())) {
        continue;
      }
      boolean joined = present.containsKey(each.departure.node());
      long arrivalNanos =
          isRunning(mergeEndNanos, nowNanos) && each.adopts(isDeclared(each.departure.node()))
              ? mergeEndNanos
              : each.arrivalNanos;
      if (joined || isRunning(arrivalNanos, nowNanos)) {
        followOwners();
        if (!each.ips.isEmpty()) {
          until.put(
              each.departure.node(),
              joined ? each.endNanos : Instants.earlier(arrivalNanos, each.endNanos));
          declared.put(each.departure.member().node(), each.declared);
        }
      }
    }
    for (String node : joining ? members.knownNodes() : List.<String>of()) {
      MemberId member = present.get(node);
      if (!hasGrace.test(node)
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
    Departed departed = byNode.get(node);
    return departed != null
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
  List<AbsentNode> resume(Function<String, SortedMap<String, ServiceIp>> addresses) {
    List<AbsentNode> resumed = new ArrayList<>();
    for (Departed each : List.copyOf(byNode.values())) {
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
        var absent = new AbsentNode(departure, Set.copyOf(members.members()), leftNanos);
        table.rankings().keySet().stream()
            .filter(ip -> !each.ips.contains(ip))
            .forEach(absent.moved::add);
        table.tenures.apply(new Evidence.LeftFree(each.ips));
        byNode.remove(each.departure.node());
        resumed.add(absent);
      }
    }
    return resumed;
  }

  private static boolean isRunning(long endNanos, long nowNanos) {
    return endNanos != Instants.NEVER && endNanos - nowNanos > 0;
  }

  private boolean isOver(
      Departed each, Map<String, MemberId> present, Predicate<String> hasGrace, long nowNanos) {
    MemberId member = present.get(each.departure.node());
    // A speaker that has merged gets no ordinary grace until it has settled and sent its fields.
    boolean back =
        member != null
            && !isStarting(member)
            && (members.hasFields(member) || !member.equals(each.departure.member()));
    return back
        || Instants.hasCome(each.endNanos, nowNanos)
        || hasGrace.test(each.departure.node());
  }

  private boolean isStarting(String node) {
    return members.others().stream()
        .anyMatch(it -> members.nameOf(it).equals(node) && isStarting(it));
  }

  private boolean isStarting(MemberId member) {
    return !members.descriptionOf(member).settled() && !members.descriptionOf(member).draining();
  }

  @SuppressWarnings("ReferenceEquality") // called in each step, and there may be thousands of IPs
  private void followOwners() {
    if (owners != table.owners()) {
      owners = table.owners();
      Map<String, List<ServiceIp>> last = table.lastOwned();
      byNode.forEach(
          (node, each) -> {
            List<ServiceIp> ips = last.getOrDefault(node, List.of());
            ips.stream().filter(ip -> hasServiceMoved(ip, node)).forEach(each.moved::add);
            each.setIps(ips.stream().filter(ip -> !each.moved.contains(ip)).toList());
          });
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
