package dev.starling.speaker.core.stall;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import dev.starling.membership.StallPolicy;
import dev.starling.membership.View;
import dev.starling.speaker.core.Description;
import dev.starling.speaker.core.Effect;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.Note;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.core.bgp.plan.RoutedService;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.PeerField;
import dev.starling.speaker.core.cluster.UniqueGuard;
import dev.starling.speaker.core.l2.LinkTable;
import dev.starling.speaker.core.linkcheck.LinkChecks;
import dev.starling.speaker.core.node.HostFacts;
import dev.starling.speaker.core.node.HostMonitor;
import dev.starling.speaker.core.node.NodeRecords;
import dev.starling.speaker.core.ownership.Assignment;
import dev.starling.speaker.core.ownership.ElectionInputs;
import dev.starling.speaker.core.ownership.ElectionPart;
import dev.starling.speaker.core.ownership.IpRanking;
import dev.starling.speaker.core.ownership.OwnerTable;
import dev.starling.speaker.core.placement.Standings;
import dev.starling.speaker.core.restart.RestartGrace;
import dev.starling.speaker.core.stall.SilentPeer.Grace;
import dev.starling.speaker.core.stall.SilentPeer.Outcome;
import dev.starling.speaker.core.step.StepContext;
import dev.starling.speaker.core.step.StepEffects;
import dev.starling.speaker.core.tenure.Evidence;
import dev.starling.speaker.core.time.Delays;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.core.time.ListeningClock;
import dev.starling.speaker.core.wire.Capability;
import dev.starling.speaker.core.wire.FieldCodec;
import dev.starling.speaker.core.wire.FieldSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The speaker's part of the stall grace. The detector keeps a stalled peer in the view, so the
 * election does not change. This class sets the detector's policy, answers ARP and NDP with that
 * peer's MAC address, and revokes a grace that would leave an IP unserved.
 */
public final class StallGrace implements ElectionPart, FieldSource {

  /** The inputs of the proxy answers, apart from the silent peers. */
  private record Input(
      long election,
      long serving,
      Standings standings,
      SortedMap<String, SortedSet<String>> usableLinks,
      boolean proxiesUnique,
      boolean leased,
      boolean draining) {}

  private final String node;
  private final StepContext step;
  private final long timeoutNanos;
  private final MemberTable members;
  private final LinkChecks linkChecks;
  private final ListeningClock listening;
  private final LinkTable links;
  private final OwnerTable table;
  private final UniqueGuard guard;
  private final RestartGrace restarts;
  private final NodeRecords nodes;
  private final OwnerHistory history;
  private final PeerField<StallField> peerFields =
      new PeerField<>(FieldCodec.STALL, StallField::parse, StallField.OFF);
  private final SortedMap<MemberId, SilentPeer> silent = new TreeMap<>();

  private final ServingPeers serving;
  private final EvictionSigns eviction;
  private long configuredNanos;
  private boolean sealedLease = true;

  private long membersRevision = -1;
  private StallPolicy policy = StallPolicy.OFF;
  private String policyObstacle = "";
  private Set<MemberId> withoutEcho = Set.of();
  private @Nullable List<Byte> field;

  /** Their one route needs the owner's lease, so the owner gets no grace. */
  private Set<ServiceIp> uniqueRoutes = Set.of();

  private @Nullable OutageCheck outage;
  private @Nullable ElectionInputs conditions;
  private @Nullable Input input;
  private Map<String, Map<ServiceIp, MacAddress>> proxied = Map.of();
  private StallStatus status = StallStatus.NONE;

  public StallGrace(
      StepContext step,
      MemberTable members,
      OwnerTable table,
      LinkTable links,
      LinkChecks linkChecks,
      UniqueGuard guard,
      RestartGrace restarts,
      NodeRecords nodes) {
    this.nodes = nodes;
    this.step = step;
    this.members = members;
    this.linkChecks = linkChecks;
    this.restarts = restarts;
    node = step.node();
    timeoutNanos = step.leaseNanos();
    listening = step.listening();
    this.links = links;
    this.table = table;
    this.guard = guard;
    serving = new ServingPeers(table);
    eviction = new EvictionSigns(step, members, table, silent);
    history = new OwnerHistory(2 * timeoutNanos);
  }

  /** Whether a speaker may lose its lease and stay a member. */
  public boolean isActive() {
    return policy.graceNanos() > 0;
  }

  /** Returns, by link, the MAC address to answer with; the same map until that may have changed. */
  public Map<String, Map<ServiceIp, MacAddress>> proxiedIps() {
    return proxied;
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.STALL, field);
  }

  /** Whether a peer is stalled. A late heartbeat does not count. */
  public boolean isAnyPeerSilent() {
    return !silent.isEmpty() && silent.values().stream().anyMatch(peer -> peer.stalled);
  }

  public Set<String> stalledNodes() {
    return silent.values().stream()
        .filter(it -> it.stalled)
        .map(it -> it.node)
        .collect(Collectors.toSet());
  }

  /** Whether the peers have just fallen silent together, as in a pause of the switch. */
  public boolean arePeersLate() {
    return !silent.isEmpty()
        && silent.size() >= Math.min(members.others().size(), 2)
        && silent.values().stream().noneMatch(peer -> peer.stalled);
  }

  /** See {@link ServingPeers}. */
  public void reserveForEvicted(View view, long nowNanos) {
    serving.viewInstalled(view, uniqueRoutes, HostMonitor.missesWithin(timeoutNanos), nowNanos);
  }

  public StallStatus stalls() {
    return status;
  }

  @Override
  public void record(Event event, long nowNanos, StepEffects out) {
    switch (event) {
      case Event.StallConfigured(long graceNanos) -> {
        configuredNanos = graceNanos > timeoutNanos ? graceNanos : 0;
        membersRevision = -1;
        encodeField();
      }
      case Event.EchoUnanswered unanswered -> {
        withoutEcho = unanswered.members();
        membersRevision = -1;
      }
      case Event.LinkSeen _, Event.LinkAddressed _ when !withoutEcho.isEmpty() ->
          membersRevision = -1;
      case Event.PlanChanged changed -> plan(changed);
      case Event.ViewInstalled(View view) when view.isMerge() -> eviction.merged();

      case Event.PortClosed(MemberId member) -> serving.remove(member);
      case Event.StallChanged(Stall stall) -> changed(stall, nowNanos, out);
      case Event.ProbeAnswered reply -> answered(reply, nowNanos, out);
      case Event.ForeignClaim claim when claim.states() && isActive() -> {
        serving.announced(claim.ip(), claim.mac());
        MemberId member = members.memberWithMac(claim.mac());
        if (member != null && eviction.announced(member, claim.ip(), nowNanos)) {
          stopAnswering(claim.ip());
        } else if (member == null && isAnyPeerSilent() && isPeerMac(claim.mac())) {
          eviction.announcedOutside(claim.ip(), nowNanos);
        }
      }
      default -> {}
    }
  }

  /* If several peers are silent, this speaker may be deaf, and no view tells it of the move. */
  private void stopAnswering(ServiceIp ip) {
    for (SilentPeer peer : silent.values()) {
      if (silent.size() > 1 && peer.node.equals(table.owners().get(ip)) && peer.unclaimed.add(ip)) {
        input = null;
      }
    }
  }

  private void encodeField() {
    List<MemberId> unprobed =
        withoutEcho.stream()
            .filter(member -> members.members().contains(member) && !isOnLink(member))
            .sorted()
            .toList();
    field = StallField.encode(configuredNanos, unprobed);
  }

  /** Whether an ARP or NDP reply of the member's host would count. */
  private boolean isOnLink(MemberId member) {
    String peer = members.nameOf(member);
    return linkChecks.addressesOf(peer).keySet().stream()
        .anyMatch(link -> !linkChecks.heartbeatsUseOtherLink(peer, link));
  }

  private void plan(Event.PlanChanged changed) {
    List<RoutedService> routed =
        changed.bgp().services().stream().filter(RoutedService::unique).toList();
    uniqueRoutes =
        routed.stream()
            .filter(RoutedService::ownerOnly)
            .flatMap(each -> each.ips().stream())
            .collect(Collectors.toSet());
    boolean unique =
        !routed.isEmpty() || changed.plan().services().stream().anyMatch(ServicePlan::unique);
    // One node of a pair has no quorum, and so cannot take a unique IP from the other.
    sealedLease = unique && changed.plan().expected().size() > 2;
  }

  private void changed(Stall stall, long nowNanos, StepEffects out) {
    long sinceNanos = nowNanos - stall.silentNanos();
    SilentPeer peer;
    if (stall.phase() == Stall.Phase.LATE || stall.phase() == Stall.Phase.STALLED) {
      peer = silent.computeIfAbsent(stall.member(), member -> watch(member, sinceNanos, nowNanos));
      peer.stalled = stall.phase() == Stall.Phase.STALLED;
      peer.unclaimed.addAll(peer.stalled ? table.unclaimedBy(peer.node, nowNanos) : Set.of());
      peer.sinceNanos = sinceNanos;
      peer.endNanos = sinceNanos + policy.graceNanos();
      peer.lastTimeoutNanos = peer.endNanos - timeoutNanos;
    } else {
      peer = silent.remove(stall.member());
    }
    if (peer != null
        && stall.phase() == Stall.Phase.STALLED
        && !step.crashHints().hasCrashed(stall.member(), nowNanos)) {
      serving.put(peer);
    } else if (stall.phase() == Stall.Phase.RESUMED) {
      serving.resumed(stall.member(), proxied.values(), nowNanos + timeoutNanos);
    } else if (stall.phase() != Stall.Phase.REVOKED) {
      serving.remove(stall.member());
    }
    if (peer != null && peer.stalled && peer.grace != Grace.IN_OTHER_VIEW) {
      var entry = new StallStatus.Entry(peer.node, stall.phase(), sinceNanos, stall.silentNanos());
      status = status.with(entry);
      input = null;
      out.note(
          stall.phase() == Stall.Phase.STALLED
              ? new Note.StallBegan(peer.node, policy.graceNanos() / 1_000_000)
              : new Note.StallEnded(peer.node, entry.outcome(), entry.millis(nowNanos)));
    }
  }

  private SilentPeer watch(MemberId member, long sinceNanos, long nowNanos) {
    // The speaker may have run for up to an interval after its last heartbeat.
    var peer =
        new SilentPeer(member, members.nameOf(member), history.at(sinceNanos + timeoutNanos / 3));
    // A merge discards the descriptions. Of several links, that of the heartbeats is then unknown.
    HostFacts host = nodes.host(peer.node);
    if (host == null || members.hasFields(member) || host.addresses().size() != 1) {
      Set<MacAddress> macs = members.macsByNode().getOrDefault(peer.node, new TreeSet<>());
      host = new HostFacts(peer.node, macs, linkChecks.addressesOf(peer.node));
    }
    peer.monitor(host, listening.at(nowNanos));
    return peer;
  }

  private boolean isPeerMac(String mac) {
    return nodes.hosts().stream().anyMatch(host -> !host.node().equals(node) && host.hasMac(mac));
  }

  private void answered(Event.ProbeAnswered reply, long nowNanos, StepEffects out) {
    long arrivedNanos = step.listeningAtArrival(nowNanos);
    if (outage != null && outage.answered(reply, arrivedNanos) && !silent.isEmpty()) {
      out.frame(new Effect.JudgeStall(silent.firstKey(), Stall.Finding.WITNESS_CHECK_ENDED));
    }
    for (SilentPeer peer : silent.values()) {
      HostMonitor monitor = peer.monitors.get(reply.link());
      boolean first = monitor != null && monitor.mac() == null;
      if (monitor == null || !monitor.answered(reply, listening.at(nowNanos))) {
        continue;
      }
      if (first) {
        peer.macs.put(reply.link(), reply.mac());
        // A switch with ARP suppression answers a broadcast for a dead host.
        input = null;
        out.frame(new Effect.ProbeLink(reply.link(), reply.target(), reply.mac()));
      } else if (!linkChecks.heartbeatsUseOtherLink(peer.node, reply.link())) {
        // A reply on a second link must not hide that the cable of the heartbeats is cut.
        out.frame(new Effect.JudgeStall(peer.member, Stall.Finding.HOST_ANSWERS));
        peer.hostAnswered = true;
      }
    }
  }

  @Override
  public void prepare(ElectionInputs now, long nowNanos, StepEffects out) {
    conditions = now;
  }

  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    updatePolicy(assignment, out);
    history.update(assignment.owners(), nowNanos);
    checkOutage(nowNanos, out);
    ElectionInputs now = conditions;
    serving.expire(nowNanos);
    if ((silent.isEmpty() && serving.all().isEmpty()) || now == null) {
      proxied = Map.of();
      return;
    }
    review(now.draining(), nowNanos, out);
    boolean proxiesUnique = now.quorum().silence(true) == null && !guard.isSparse();
    var next =
        new Input(
            assignment.election(),
            serving.revision(),
            table.standings(),
            links.resolve(now.usableLinks()),
            proxiesUnique,
            step.hasLease(),
            now.draining());
    if (!next.equals(input)) {
      input = next;
      proxied = new TreeMap<>();
      for (SilentPeer peer : silent.values()) {
        if (peer.stalled && peer.grace == Grace.RUNNING) {
          proxyFor(peer, next, now.self(), nowNanos);
        }
      }
      serving.all().stream()
          .filter(peer -> peer.grace != Grace.RUNNING || peer.outcome != Outcome.OPEN)
          .forEach(peer -> proxyAsSuccessor(peer, next, now.facts()));
    }
  }

  /* One late peer of several is no outage, and must not cost the gateway a probe. */
  private void checkOutage(long nowNanos, StepEffects out) {
    if (silent.isEmpty() || (silent.size() == 1 && members.members().size() > 2)) {
      outage = null;
      return;
    }
    // A short silence may be jitter, so an earlier reply cannot rule out that an outage follows.
    long shortestNanos =
        silent.values().stream().mapToLong(it -> nowNanos - it.sinceNanos).min().orElseThrow();
    long startNanos = listening.at(nowNanos) - shortestNanos + timeoutNanos / 4;
    if (outage == null || outage.wasAnsweredBefore(startNanos)) {
      startNanos = Instants.later(startNanos, listening.at(nowNanos));
      outage = new OutageCheck(linkChecks.evidence(), timeoutNanos, startNanos);
    }
    // A lost carrier is evident without a probe.
    if (linkChecks.evidence().isEmpty() && outage.end()) {
      out.frame(new Effect.JudgeStall(silent.firstKey(), Stall.Finding.WITNESS_CHECK_ENDED));
    } else if (outage.probe(listening.at(nowNanos), out)) {
      out.frame(new Effect.JudgeStall(silent.firstKey(), Stall.Finding.WITNESS_SILENT));
    }
  }

  private void updatePolicy(Assignment assignment, StepEffects out) {
    if (membersRevision != members.revision()) {
      encodeField();
      membersRevision = members.revision();
      peerFields.update(members);
      long graceNanos = StallField.shortestNanos(configuredNanos, members, peerFields);
      policyObstacle =
          graceNanos > 0
              ? probeObstacle()
              : StallField.obstacle(configuredNanos, members, peerFields);
      boolean linkReplies = members.nodesKnownToLack(Capability.FIREWALL_GRACE).isEmpty();
      StallPolicy next =
          graceNanos > 0 ? new StallPolicy(graceNanos, sealedLease, linkReplies) : StallPolicy.OFF;
      if (!next.equals(policy)) {
        policy = next;
        out.frame(new Effect.SetStallPolicy(next));
      }
    }
    long grantedNanos =
        Collections.disjoint(assignment.owned().keySet(), uniqueRoutes) ? policy.graceNanos() : 0;
    String obstacle =
        grantedNanos < policy.graceNanos()
            ? "this node owns a unique IP with an ownerOnly route"
            : policyObstacle;
    if (grantedNanos != status.graceNanos() || !obstacle.equals(status.obstacle())) {
      status = new StallStatus(grantedNanos, obstacle, status.latest());
    }
  }

  /* More than half of the observers evict a member. */
  private String probeObstacle() {
    List<String> unable = StallField.unableToProbe(node, peerFields);
    return unable.isEmpty() || 2 * unable.size() <= guard.observerCount()
        ? ""
        : "neither ICMP echo nor ARP reaches this host from " + String.join(" ", unable);
  }

  private void review(boolean draining, long nowNanos, StepEffects out) {
    boolean evicted =
        eviction.review(linkChecks.isUnheard(), guard.isSparse() && !draining, nowNanos);
    int misses = HostMonitor.missesWithin(timeoutNanos);
    long listeningNanos = listening.at(nowNanos);
    for (SilentPeer peer : silent.values()) {
      if (outage != null && outage.awaitsReply()) {
        peer.excuseMisses(listeningNanos + timeoutNanos / 4);
      }
      if (evicted || peer.hasSilentLink(misses, listeningNanos)) {
        serving.remove(peer.member);
      }
      if (peer.grace == Grace.RUNNING
          && (evicted
              || Instants.hasCome(peer.neededNanos, nowNanos)
              || peer.hasSilentLink(misses, listeningNanos))) {
        peer.revoke(evicted ? Grace.IN_OTHER_VIEW : Grace.REVOKED);
        status = evicted ? status.without(peer.node) : status;

        input = null;
        out.frame(new Effect.JudgeStall(peer.member, Stall.Finding.REVOKE));
      }
      reportSilentLinks(peer, nowNanos, out);
      peer.monitors.values().forEach(monitor -> monitor.probe(listeningNanos, out));
      // A late view leaves a crashed member here, although its successor may have claimed.
      boolean suspected = nodes.speaker(peer.member).isSuspected();
      input = peer.foreseeEviction(misses, suspected, nowNanos) ? null : input;
    }
  }

  /* The detector waits for this, because a firewall may drop its pings. */
  private void reportSilentLinks(SilentPeer peer, long nowNanos, StepEffects out) {
    boolean before = peer.linksSilent;
    peer.linksSilent =
        !policy.linkReplies()
            || peer.monitors.entrySet().stream()
                .filter(on -> !linkChecks.heartbeatsUseOtherLink(peer.node, on.getKey()))
                .allMatch(on -> on.getValue().hasMissed(2, listening.at(nowNanos)));
    if (peer.linksSilent && !before) {
      out.frame(new Effect.JudgeStall(peer.member, Stall.Finding.LINKS_SILENT));
      if (peer.hostAnswered && !peer.stalled && members.others().size() == 1) {
        // A power cut silences both at once, so this may be a pause of the switch.
        table.tenures.apply(new Evidence.HostAlive(peer.node, nowNanos));
      }
    }
  }

  private void proxyFor(SilentPeer peer, Input now, @Nullable NodeFacts self, long nowNanos) {
    SortedMap<String, NodeFacts> all = members.facts(Description.UNKNOWN);
    all.compute(node, (_, _) -> self);
    SortedMap<String, NodeFacts> others = new TreeMap<>(all);
    others.remove(peer.node);
    peer.servedLinks.clear();
    // The election gives the peer the IPs of this speaker while that still settles, and those of a
    // node whose restart began before this speaker joined.
    boolean knowsOwners =
        self != null && self.settled() && !restarts.hasMissedAGraceOf(peer.node, others);
    long neededNanos = Instants.NEVER;
    for (IpRanking ranking : table.rankings().values()) {
      String before = peer.knownOwners.get(ranking.ip());
      String owner = table.owners().get(ranking.ip());
      if (!peer.node.equals(owner)) {
        // This speaker cannot take over from a dead node while stalled observers withhold its
        // lease.
        boolean orphaned = before != null && !before.equals(owner) && !others.containsKey(before);
        // After an outage no kernel renews the lease, so one of a pair must go on alone.
        // Beside a unique IP it waits for the sake of its quorum, but only while its host serves.
        boolean own = owner == null ? node.equals(before) : node.equals(owner) && !sealedLease;
        boolean stuck = orphaned || (own && others.size() == 1);
        if (stuck && !now.leased && !ranking.service().unique()) {
          neededNanos = Instants.earlier(neededNanos, nowNanos + timeoutNanos);
        } else if (now.draining
            && node.equals(owner)
            && blocksHandover(peer, ranking, all, others)) {
          neededNanos = Instants.earlier(neededNanos, nowNanos + Delays.SUCCESSOR_NANOS);
        }
      } else if (uniqueRoutes.contains(ranking.ip())) {
        neededNanos = nowNanos;
      } else if (peer.node.equals(before)) {
        boolean serves = knowsOwners && !peer.unclaimed.contains(ranking.ip());
        proxyOnLinks(peer, ranking, now, serves && mayAnswer(peer, ranking, now, others));
      } else if (before != null && !isCutOffWith(ranking, self)) {
        neededNanos = Instants.earlier(neededNanos, nowNanos + timeoutNanos);
      }
    }
    peer.neededNanos =
        neededNanos == Instants.NEVER
            ? neededNanos
            : Instants.earlier(peer.neededNanos, neededNanos);
  }

  /* An eviction helps no IP if this node cannot serve it, and may be the one that is deaf. */
  private boolean isCutOffWith(IpRanking ranking, @Nullable NodeFacts self) {
    return self != null
        && (ranking.demand().touches(self.lostSubnets()) || (self.draining() && silent.size() > 1))
        && silent.size() >= members.others().size();
  }

  private void proxyAsSuccessor(SilentPeer peer, Input now, SortedMap<String, NodeFacts> facts) {
    for (ServiceIp ip : peer.servedIps()) {
      IpRanking ranking = table.rankings().get(ip);
      if (ranking != null
          && !uniqueRoutes.contains(ip)
          && table
              .owners()
              .getOrDefault(ip, peer.outcome == Outcome.RESUMED ? "" : peer.node)
              .equals(peer.node)
          && node.equals(ranking.successor(peer.node, facts))) {
        proxyOnLinks(peer, ranking, now, !ranking.service().unique() || now.proxiesUnique);
      }
    }
  }

  /*
   * A draining speaker stays the owner in its own election. Of three nodes, the third cannot evict
   * a stalled successor without this speaker's alert. If all peers are silent, it may be deaf.
   */
  private boolean blocksHandover(
      SilentPeer peer,
      IpRanking ranking,
      SortedMap<String, NodeFacts> all,
      SortedMap<String, NodeFacts> others) {
    return peer.node.equals(ranking.successor(node, all))
        && silent.size() < members.others().size()
        && ranking.successor(node, others) != null;
  }

  /*
   * Only the successor knows that no node has claimed the IP. Another observer may get the next
   * view later, and its reply would send a client back to the old owner.
   */
  private boolean mayAnswer(
      SilentPeer peer, IpRanking ranking, Input now, SortedMap<String, NodeFacts> others) {
    boolean unique = ranking.service().unique();
    if (!unique && !peer.nearEviction) {
      return true;
    }
    String successor = ranking.successor(peer.node, others);
    return unique
        ? now.proxiesUnique && node.equals(successor)
        : successor == null || node.equals(successor);
  }

  private void proxyOnLinks(SilentPeer peer, IpRanking ranking, Input now, boolean mayAnswer) {
    if (ranking.service().isProvided()) {
      return;
    }
    SortedSet<String> own = ranking.service().linksOf(node);
    for (String name : own.isEmpty() ? ranking.service().linksOf(peer.node) : own) {
      for (String link : now.usableLinks.getOrDefault(name, Collections.emptySortedSet())) {
        peer.servedLinks.add(link);
        MacAddress mac = peer.macs.get(link);
        if (mac != null && mayAnswer) {
          proxied.computeIfAbsent(link, _ -> new TreeMap<>()).put(ranking.ip(), mac);
        }
      }
    }
  }

  @Override
  public long deadlineNanos() {
    long next = outage == null ? Instants.NEVER : listening.when(outage.deadlineNanos());
    next = Instants.earlier(next, serving.deadlineNanos());
    for (SilentPeer peer : silent.values()) {
      next = Instants.earlier(next, peer.neededNanos);
      next = Instants.earlier(next, peer.lastTimeoutNanos);
      for (HostMonitor monitor : peer.monitors.values()) {
        next = Instants.earlier(next, listening.when(monitor.deadlineNanos()));
      }
    }
    return next;
  }
}
