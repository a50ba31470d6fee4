package dev.starling.core.connections.pathtest;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.connections.requests.PathProbe;
import dev.starling.core.connections.requests.PathProbe.Reach;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether a move to each peer would keep connections.
 *
 * <p>Suppose that an IP is to move from n1 to n2, and the switch drops frames whose source IP is
 * not the sender's. n2 would pass the packets of n1's connections on, and none would arrive. Both
 * nodes look healthy, so {@code starling drain} would report success while every connection breaks.
 * To find that beforehand, n1 sends a probe through its own forwarding rules and those of n2, and
 * back. A <i>path</i> is one peer, link and address family. A path that fails becomes a problem in
 * the status, as does a peer that lacks the drain of one of this node's IPs. See PathSimTest.
 *
 * <p>Each path is probed at the start, then once a minute, and every 5 s while connections use it.
 * A tool can also ask for a <i>check</i> before a move, which probes all paths at once. The results
 * change no ring, because real packets may pass where a probe does not. A flow divider gives new
 * flows only to a peer whose path has passed.
 */
public final class PathTests {
  /** A change is looked at this much later, so that a failover does not wait for it. */
  private static final long QUIET_NANOS = 500_000_000L;

  /** The thread gives up long before this, unless it counts very many connections. */
  private static final long ROUND_NANOS = 15_000_000_000L;

  /** The nodes get a change from the API server at different times. */
  private static final long PLAN_NANOS = 5_000_000_000L;

  private static final long CHECK_GAP_NANOS = 1_000_000_000L;
  private static final int ROUND_PROBES_MAX = 256;

  /** The link that the status shows for a host without any. */
  private static final String NO_LINK = "";

  private record Key(String peer, String link, String family) {}

  private record Round(Map<Key, PathProbe> probes, boolean afterCheck, long untilNanos) {}

  private final String node;
  private final MemberTable members;
  private final PeerField<PathField> peerFields =
      new PeerField<>(FieldCodec.PATHS, PathField::decode, null);
  private final SortedMap<Key, PathState> paths =
      new TreeMap<>(
          Comparator.comparing(Key::peer).thenComparing(Key::link).thenComparing(Key::family));

  /** By peer: from when its lack of a drain counts. */
  private final Map<String, Long> lackNanos = new HashMap<>();

  private List<Problem> lacks = List.of();
  private Event.@Nullable PlanChanged plan;
  private KernelReport.Support support = KernelReport.Support.NONE;
  private @Nullable PathPlan ways;
  private @Nullable PathField own;
  private @Nullable List<Byte> field;
  private @Nullable Round round;
  private PathStatus status = PathStatus.NONE;
  private PathStatus.@Nullable Check check;
  private @Nullable Integer open;

  /** What this host's rules for probes look for; 0 until the kernel has them. */
  private long token;

  private long rounds;
  private long revision = -1;
  private long reviewNanos = Instants.NEVER;
  private long probeNanos = Instants.NEVER;

  /** When the running check began, or NEVER. */
  private long checkNanos = Instants.NEVER;

  /** Whether a tool has asked for a check since the last step. */
  private boolean asked;

  /** Whether real connections depend on the paths. */
  private boolean inUse;

  private boolean anyActiveActive;

  /** Whether the running check has yet to count the connections that a move would break. */
  private boolean uncounted;

  private boolean changed;

  public PathTests(String node, MemberTable members) {
    this.node = node;
    this.members = members;
  }

  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (it, now, _) -> plan(it, now));
    on.change(Event.ViewInstalled.class, (_, now, _) -> excuse(now));
    on.change(Event.Suspected.class, (_, now, _) -> excuse(now));
    // The reload of a peer's firewall looks like a stall.
    on.report(
        Event.StallChanged.class,
        (_, _, _) -> {
          paths.values().forEach(PathState::excuse);
          return false;
        });
  }

  /** Takes what the kernel's edge reports about the paths. */
  public void reported(KernelReport report, long nowNanos) {
    switch (report) {
      case KernelReport.Support next -> {
        support = next;
        ways = null;
        reviewSoon(nowNanos);
      }
      case KernelReport.ProbeRules(long next) -> {
        token = next;
        encode();
        reviewSoon(nowNanos);
      }
      case KernelReport.PathsTested tested when tested.number() == rounds ->
          finishRound(tested, nowNanos);
      case KernelReport.CheckWanted _ -> asked = own != null;
      default -> {}
    }
  }

  private void plan(Event.PlanChanged next, long nowNanos) {
    Set<ServiceIp> drained = new HashSet<>(next.connections().keySet());
    drained.removeIf(ip -> !Objects.requireNonNull(next.connections().get(ip)).drains());
    plan = next;
    anyActiveActive = next.connections().values().stream().anyMatch(ConnectionRule::isActiveActive);
    ways = null;
    if (drained.isEmpty()) {
      own = null;
      paths.clear();
      lackNanos.clear();
      round = null;
      check = null;
      reviewNanos = Instants.NEVER;
      probeNanos = Instants.NEVER;
      checkNanos = Instants.NEVER;
      status = PathStatus.NONE;
    } else {
      Set<ServiceIp> others = new HashSet<>();
      next.plan().services().forEach(it -> others.addAll(it.ips()));
      next.bgp().services().forEach(it -> others.addAll(it.ips()));
      others.removeAll(drained);
      own = PathField.of(drained, others);
      reviewSoon(nowNanos);
    }
    encode();
  }

  private void encode() {
    field = own == null ? null : own.withToken(token).encode();
  }

  private void reviewSoon(long nowNanos) {
    if (own != null) {
      reviewNanos = Instants.earlier(reviewNanos, nowNanos + QUIET_NANOS);
    }
  }

  /**
   * A peer that dies or restarts loses probes too. So a suspicion or a new view discards the recent
   * misses, and the next probes wait until the failover is over ({@code
   * PathSimTest.noRestartStallDeathOrFirewallReloadRaisesAProblem}).
   */
  private void excuse(long nowNanos) {
    paths.values().forEach(PathState::excuse);
    probeNanos =
        probeNanos == Instants.NEVER
            ? probeNanos
            : Instants.later(probeNanos, nowNanos + QUIET_NANOS);
  }

  /**
   * Follows the peers, and sends the probes that are due.
   *
   * @param undrained the served IPs whose connections a move would not drain
   */
  public void advance(
      @Nullable HolderReport report,
      Map<String, HolderReport> peers,
      Set<ServiceIp> undrained,
      long nowNanos,
      StepEffects out) {
    if (own == null || report == null) {
      reviewNanos = Instants.NEVER;
      return;
    }
    if (revision != members.revision()) {
      revision = members.revision();
      reviewSoon(nowNanos);
    }
    boolean begins =
        asked
            && checkNanos == Instants.NEVER
            && (check == null || nowNanos - check.beganNanos() >= CHECK_GAP_NANOS);
    asked = false;
    if (begins || Instants.hasCome(reviewNanos, nowNanos)) {
      review(report, peers, nowNanos);
    }
    if (begins) {
      checkNanos = nowNanos;
      uncounted = true;
      paths.values().forEach(it -> it.demand(nowNanos));
    }
    if (round != null && Instants.hasCome(round.untilNanos, nowNanos)) {
      finishRound(new KernelReport.PathsTested(rounds, Map.of(), null), nowNanos);
    }
    boolean wasInUse = inUse;
    inUse = anyActiveActive || !report.draining().isEmpty();
    if (inUse && (changed || !wasInUse)) {
      paths.values().forEach(it -> it.hurry(nowNanos));
      changed = true;
    }
    if (changed) {
      summarize(nowNanos);
    }
    if (round == null && Instants.hasCome(probeNanos, nowNanos)) {
      beginRound(undrained, nowNanos, out);
    }
  }

  /**
   * Works out which paths exist, and which peers lack a drain. On Kubernetes a lack must last,
   * because it is normal while a change reaches the nodes.
   */
  private void review(HolderReport report, Map<String, HolderReport> peers, long nowNanos) {
    reviewNanos = Instants.NEVER;
    changed = true;
    if (ways == null) {
      ways = new PathPlan(node, Objects.requireNonNull(plan), support.cards());
    }
    PathPlan known = ways;
    peerFields.update(members);
    Set<Key> wanted = new HashSet<>();
    Map<String, Problem> lacking = new TreeMap<>();
    for (String peer : members.names(members.others())) {
      if (members.votesOnly(peer)) {
        continue;
      }
      PathField theirs = peerFields.byNode().get(peer);
      if (theirs != null && !theirs.listsTheSame(Objects.requireNonNull(own))) {
        var services = known.lackedBy(peer, theirs);
        lacking.compute(
            peer, (_, _) -> services.isEmpty() ? null : PathProblems.lacking(peer, services));
      }
      if (!peer.equals(node)) {
        follow(new Peer(peer, theirs, peers.get(peer)), known, report, wanted, nowNanos);
      }
    }
    paths.keySet().retainAll(wanted);
    lackNanos.keySet().retainAll(lacking.keySet());
    lacks = new ArrayList<>();
    lacking.forEach(
        (peer, problem) -> {
          long fromNanos = lackNanos.computeIfAbsent(peer, _ -> nowNanos + PLAN_NANOS);
          if (Instants.hasCome(fromNanos, nowNanos) || Objects.requireNonNull(plan).fromFile()) {
            lacks.add(problem);
          } else {
            reviewNanos = Instants.earlier(reviewNanos, fromNanos);
          }
        });
  }

  private record Peer(String name, @Nullable PathField field, @Nullable HolderReport report) {}

  /** Sets up the paths to one peer. One that cannot be probed is listed with the reason. */
  private void follow(
      Peer peer, PathPlan known, HolderReport report, Set<Key> wanted, long nowNanos) {
    String obstacle = obstacle(peer);
    for (var way : known.ways.entrySet()) {
      List<String> links = way.getKey().links();
      String family = familyOf(way.getKey().ipv6());

      boolean probed = false;
      if (obstacle == null && peer.field != null && peer.report != null) {
        PathField theirs = peer.field;
        ServiceIp ip =
            way.getValue().stream().filter(it -> !theirs.lacks(it)).findFirst().orElse(null);
        if (ip == null) {
          continue;
        }

        for (String link : links) {
          PathProbe probe = known.probe(peer.name, link, ip, theirs.token(), report, peer.report);
          if (probe != null) {
            probed = true;
            want(new Key(peer.name, link, family), wanted, it -> it.setProbe(probe, nowNanos));
          }
        }
      }
      if (!probed) {
        String why = Objects.requireNonNullElse(obstacle, "the nodes share no subnet on this link");
        for (String link : links.isEmpty() ? List.of(NO_LINK) : links) {
          want(new Key(peer.name, link, family), wanted, it -> it.setObstacle(why));
        }
      }
    }
  }

  /** Keeps a path. If the ways of several IPs share it, the first one sets it up. */
  private void want(Key key, Set<Key> wanted, Consumer<PathState> setUp) {
    if (wanted.add(key)) {
      setUp.accept(paths.computeIfAbsent(key, _ -> new PathState()));
    }
  }

  /** Returns why the paths to a peer cannot be probed, or null if they can. */
  private @Nullable String obstacle(Peer peer) {
    if (!support.forwards()) {
      return "this host does not forward packets";
    } else if (token == 0) {
      return "this host does not have its rules yet";
    } else if (peer.field == null || peer.report == null) {
      return "the peer has not reported a service with connections.drain";
    } else if (peer.report.leaving()) {
      return "the peer's speaker is ending";
    } else if (!peer.report.forwards()) {
      return peer.report.ready() ? "the peer does not forward packets" : "the peer is starting";
    }
    return peer.field.token() == 0 ? "the peer does not have its rules yet" : null;
  }

  private void beginRound(Set<ServiceIp> undrained, long nowNanos, StepEffects out) {
    Map<Key, PathProbe> probes = new HashMap<>();
    // Paths that are due within a moment share the round, and so stay together.
    paths.entrySet().stream()
        .filter(it -> Instants.hasCome(it.getValue().dueNanos, nowNanos + QUIET_NANOS / 2))
        .sorted(Comparator.comparingLong(it -> it.getValue().dueNanos - nowNanos))
        .limit(ROUND_PROBES_MAX)
        .forEach(it -> probes.put(it.getKey(), Objects.requireNonNull(it.getValue().probe)));
    round = new Round(probes, checkNanos != Instants.NEVER, nowNanos + ROUND_NANOS);
    out.send(
        new Effect.AskKernel(
            new KernelRequest.TestPaths(
                ++rounds,
                Set.copyOf(probes.values()),
                uncounted ? Set.copyOf(undrained) : Set.of())));
  }

  private void finishRound(KernelReport.PathsTested tested, long nowNanos) {
    Round ended = round;
    if (ended == null) {
      return;
    }
    round = null;
    changed = true;
    if (uncounted && ended.afterCheck) {
      uncounted = false;
      open = tested.connections();
    }
    ended.probes.forEach(
        (key, probe) -> {
          PathState path = paths.get(key);
          if (path != null && probe.equals(path.probe)) {
            Reach reach = tested.reaches().getOrDefault(probe, Reach.UNSENT);
            path.probed(reach, ended.afterCheck, nowNanos);
          }
        });
  }

  /** Finishes a check whose results are complete, and builds the status. */
  private void summarize(long nowNanos) {
    changed = false;
    boolean checking = checkNanos != Instants.NEVER;
    if (checking && !uncounted && paths.values().stream().noneMatch(it -> it.awaited)) {
      check = new PathStatus.Check(checkNanos, open);
      checkNanos = Instants.NEVER;
    }
    probeNanos = checking && uncounted ? nowNanos : Instants.NEVER;
    List<PathStatus.Path> results = new ArrayList<>();
    Set<Problem> problems = new LinkedHashSet<>();
    paths.forEach(
        (key, path) -> {
          probeNanos = Instants.earlier(probeNanos, path.dueNanos);
          Reach reach = path.result;
          String result = reach == Reach.PASSED ? PathStatus.PASSED : PathStatus.UNTESTED;
          if (reach != null && reach.isFault()) {
            result = PathStatus.FAILED;
            problems.add(PathProblems.of(reach, key.peer, key.link));
          }
          String reason = path.obstacle != null ? path.obstacle : PathProblems.reason(reach);
          results.add(new PathStatus.Path(key.peer, key.link, key.family, result, reason));
        });
    problems.addAll(lacks);
    status = new PathStatus(List.copyOf(results), List.copyOf(problems), check);
  }

  private static String familyOf(boolean ipv6) {
    return ipv6 ? "ipv6" : "ipv4";
  }

  /** Returns null before the path's first result. */
  public @Nullable Reach resultOf(String peer, String link, boolean ipv6) {
    PathState path = paths.get(new Key(peer, link, familyOf(ipv6)));
    return path == null ? null : path.result;
  }

  /** Returns this speaker's field of a description, or null. */
  public @Nullable List<Byte> field() {
    return field;
  }

  public PathStatus status() {
    return status;
  }

  public long deadlineNanos() {
    return Instants.earlier(reviewNanos, round == null ? probeNanos : round.untilNanos);
  }
}
