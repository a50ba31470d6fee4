package dev.starling.core.absence.stall;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.absence.ProxyTable;
import dev.starling.core.absence.restart.RestartGrace;
import dev.starling.core.absence.stall.SilentPeer.Grace;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.UniqueGuard;
import dev.starling.core.cluster.nodes.DescribedHost;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.RoutinePart;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.hosts.HostEvidence;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node keep its IPs while its speaker is <i>stalled</i>: silent, although its host runs.
 *
 * <p>Suppose that n1's speaker stands still for a second in a garbage collection. Its kernel serves
 * on, so an eviction would move its IPs and break their connections for nothing. The failure
 * detector therefore keeps n1 in the view for the <i>stall grace</i>, and the election does not
 * change. This class is the core's part of that, on each peer that watches n1:
 *
 * <ul>
 *   <li>It probes n1's host by ARP or NDP, which passes firewalls, and tells the detector the
 *       results. Without them a host that drops pings would get no grace.
 *   <li>It answers ARP and NDP with n1's MAC address ({@link StallProxies}), or new clients would
 *       wait.
 *   <li>It revokes a grace that would leave an IP unserved: n1's service link is dead, n1 has won
 *       an IP that it cannot claim, or n1 in fact runs and has evicted this speaker ({@link
 *       EvictionSigns}).
 *   <li>It tells the detector when the silence may be a pause of the switch ({@link OutageCheck}).
 * </ul>
 *
 * <p>{@link StallTerms} sets the length of the grace. See {@code StallSimTest} and {@code
 * OutageSimTest}.
 */
public final class StallGrace implements ElectionPart, RoutinePart, FieldSource {

  private final StepContext step;
  private final MemberTable members;
  private final LinkChecks linkChecks;
  private final OwnerTable table;
  private final UniqueGuard guard;
  private final NodeRecords nodes;
  private final OwnerHistory history;
  private final SortedMap<MemberId, SilentPeer> silent = new TreeMap<>();

  private final ServingPeers serving = new ServingPeers();
  private final EvictionSigns eviction;
  private final StallTerms terms;
  private final StallProxies proxies;
  private final ProxyTable proxyTable;
  private final HostEvidence.Reader hosts;

  private @Nullable OutageCheck outage;
  private @Nullable ElectionInputs conditions;
  private Assignment elected = Assignment.NONE;
  private StallStatus status = StallStatus.NONE;

  public StallGrace(
      StepContext step,
      MemberTable members,
      OwnerTable table,
      LinkTable links,
      LinkChecks linkChecks,
      UniqueGuard guard,
      RestartGrace restarts,
      NodeRecords nodes,
      ProxyTable proxyTable) {
    this.proxyTable = proxyTable;
    this.nodes = nodes;
    this.step = step;
    this.members = members;
    this.linkChecks = linkChecks;

    this.table = table;
    this.guard = guard;
    hosts = step.hosts().newReader();
    eviction = new EvictionSigns(step, members, table, silent);
    terms = new StallTerms(step, members, linkChecks, guard);
    proxies = new StallProxies(step, members, table, links, restarts, terms, silent, serving);
    history = new OwnerHistory(2 * step.leaseNanos());
  }

  /** Whether a speaker may lose its lease and stay a member. */
  public boolean isActive() {
    return terms.policy().graceNanos() > 0;
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.STALL, terms.field());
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

  private int missLimit() {
    return WatchedHost.missesWithin(step.leaseNanos());
  }

  public StallStatus stalls() {
    return status;
  }

  @Override
  public void subscribe(Subscriptions on) {
    terms.subscribe(on);
    on.change(
        Event.ViewInstalled.class,
        (it, _, _) -> {
          serving.viewInstalled(it.view());
          if (it.view().isMerge()) {
            eviction.merged();
          }
        });
    on.change(Event.PortClosed.class, (it, _, _) -> serving.remove(it.member()));
    on.report(Event.StallChanged.class, (it, now, out) -> changed(it.stall(), now, out));
    // Of these three events only the consequences count, which advance() finds.
    on.report(
        Event.ProbeAnswered.class,
        (it, _, out) -> {
          witnessAnswered(it.link(), out);
          return false;
        });
    on.report(
        Event.HostsProbed.class,
        (_, _, out) -> {
          silent.values().forEach(peer -> takeReplies(peer, out));
          return false;
        });
    on.report(
        Event.ForeignClaim.class,
        (it, now, _) -> {
          claimHeard(it, now);
          return false;
        });
  }

  private void claimHeard(Event.ForeignClaim claim, long nowNanos) {
    if (!claim.states() || !isActive()) {
      return;
    }
    serving.announced(claim.ip(), claim.mac());
    MemberId member = members.memberWithMac(claim.mac());
    if (member != null) {
      eviction.announced(member, claim.ip(), nowNanos);
    }
  }

  /** Returns whether a stall has begun or ended. A late heartbeat concerns no other part. */
  private boolean changed(Stall stall, long nowNanos, StepEffects out) {
    boolean wasStalled = isAnyPeerSilent();
    long sinceNanos = nowNanos - stall.silentNanos();
    SilentPeer peer;
    if (stall.phase() == Stall.Phase.LATE || stall.phase() == Stall.Phase.STALLED) {
      peer = silent.computeIfAbsent(stall.member(), member -> watch(member, sinceNanos));
      peer.stalled = stall.phase() == Stall.Phase.STALLED;
      peer.unclaimed.addAll(peer.stalled ? table.unclaimedBy(peer.node, nowNanos) : Set.of());
      peer.sinceNanos = sinceNanos;
      peer.endNanos = sinceNanos + terms.policy().graceNanos();
      peer.lastTimeoutNanos = peer.endNanos - step.leaseNanos();
    } else {
      peer = silent.remove(stall.member());
    }
    if (peer != null
        && stall.phase() == Stall.Phase.STALLED
        && !step.crashHints().hasCrashed(stall.member(), nowNanos)) {
      serving.put(peer);
    } else if (stall.phase() == Stall.Phase.RESUMED) {
      serving.resumed(stall.member(), proxies.answers().values(), nowNanos + step.leaseNanos());
    } else if (stall.phase() != Stall.Phase.REVOKED) {
      serving.remove(stall.member());
    }
    if (peer != null && peer.stalled && peer.grace != Grace.IN_OTHER_VIEW) {
      var entry = new StallStatus.Entry(peer.node, stall.phase(), sinceNanos, stall.silentNanos());
      status = status.with(entry);
      proxies.invalidate();
      out.note(
          stall.phase() == Stall.Phase.STALLED
              ? new Note.StallBegan(peer.node, terms.policy().graceNanos() / 1_000_000)
              : new Note.StallEnded(peer.node, entry.outcome(), entry.millis(nowNanos)));
    }
    return wasStalled || isAnyPeerSilent();
  }

  /** Begins to follow a peer whose heartbeat is late. */
  private SilentPeer watch(MemberId member, long sinceNanos) {
    // The speaker may have run for up to an interval after its last heartbeat.
    var peer =
        new SilentPeer(
            member, members.nameOf(member), history.at(sinceNanos + step.leaseNanos() / 3));
    // A merge discards the descriptions. Of several links, that of the heartbeats is then unknown.
    DescribedHost host = nodes.host(peer.node);
    if (host == null || members.hasFields(member) || host.addresses().size() != 1) {
      Set<MacAddress> macs = members.macsByNode().getOrDefault(peer.node, new TreeSet<>());
      host = new DescribedHost(peer.node, macs, linkChecks.addressesOf(peer.node));
    }
    peer.probe(host);
    return peer;
  }

  private void witnessAnswered(String link, StepEffects out) {
    if (outage != null && outage.endIfAnswered(link) && !silent.isEmpty()) {
      out.frame(new Effect.JudgeStall(silent.firstKey(), Stall.Finding.WITNESS_CHECK_ENDED));
    }
  }

  private void takeReplies(SilentPeer peer, StepEffects out) {
    peer.watched.forEach(
        (link, host) -> {
          if (host.hasJustFoundMac()) {
            // That is no sign of life yet: a switch with ARP suppression answers for a dead host.
            peer.macs.put(link, Objects.requireNonNull(host.mac()));
            proxies.invalidate();
          } else if (host.hasJustReplied() && !linkChecks.heartbeatsUseOtherLink(peer.node, link)) {
            // A reply on a second link must not hide that the cable of the heartbeats is cut.
            out.frame(new Effect.JudgeStall(peer.member, Stall.Finding.HOST_ANSWERS));
          }
        });
  }

  @Override
  public void prepare(ElectionInputs now, long nowNanos, StepEffects out) {
    conditions = now;
  }

  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    terms.update(out);
    status = terms.describe(status, assignment.owned().keySet());
    history.update(assignment.owners(), nowNanos);
    elected = assignment;
    watchSilentPeers(nowNanos, out);
    proxyTable.set(ProxyTable.Cause.STALL, proxies.answers());
  }

  /**
   * Probes the hosts of late peers, and passes the verdicts straight to the detector. A full step
   * for each probe would delay the suspicion of a dead node, and make a late speaker later still.
   */
  @Override
  public boolean advance(long nowNanos, StepEffects out) {
    var answers = proxies.answers();
    StallStatus shown = status;
    long reservedNanos = table.reservations.deadlineNanos();
    watchSilentPeers(nowNanos, out);
    return !answers.equals(proxies.answers())
        || !shown.equals(status)
        || reservedNanos != table.reservations.deadlineNanos();
  }

  private void watchSilentPeers(long nowNanos, StepEffects out) {
    checkOutage(nowNanos, out);
    ElectionInputs now = conditions;
    serving.expire(nowNanos);
    if ((silent.isEmpty() && serving.all().isEmpty()) || now == null) {
      proxies.clear();
      hosts.follow(List.of(), out::frame);
      return;
    }
    review(now.draining(), nowNanos, out);
    hosts.follow(
        silent.values().stream().flatMap(it -> it.watched.values().stream()).toList(), out::frame);
    proxies.update(elected, now, guard.isSparse(), nowNanos);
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
    long startNanos = step.listening().at(nowNanos) - shortestNanos + step.leaseNanos() / 4;
    if (outage == null || outage.wasAnsweredBefore(startNanos)) {
      startNanos = Instants.later(startNanos, step.listening().at(nowNanos));
      outage =
          new OutageCheck(step.ownLinks(), linkChecks.evidence(), step.leaseNanos(), startNanos);
    }
    // A lost carrier is evident without a probe.
    if (linkChecks.evidence().isEmpty() && outage.end()) {
      out.frame(new Effect.JudgeStall(silent.firstKey(), Stall.Finding.WITNESS_CHECK_ENDED));
    } else if (outage.probe(step.listening().at(nowNanos), out)) {
      out.frame(new Effect.JudgeStall(silent.firstKey(), Stall.Finding.WITNESS_SILENT));
    }
  }

  /** Judges each silent peer's host, and revokes the graces that must end. */
  private void review(boolean draining, long nowNanos, StepEffects out) {
    boolean evicted =
        eviction.review(linkChecks.isUnheard(), guard.isSparse() && !draining, nowNanos);
    int misses = missLimit();
    long listeningNanos = step.listening().at(nowNanos);
    for (SilentPeer peer : silent.values()) {
      if (outage != null && outage.awaitsReply()) {
        peer.excuseMisses(listeningNanos + step.leaseNanos() / 4);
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

        proxies.invalidate();
        out.frame(new Effect.JudgeStall(peer.member, Stall.Finding.REVOKE));
      }
      reportSilentLinks(peer, out);
      // A late view leaves a crashed member here, although its successor may have claimed.
      boolean suspected = nodes.speaker(peer.member).isSuspected();
      if (peer.foreseeEviction(misses, suspected, nowNanos)) {
        proxies.invalidate();
      }
    }
  }

  /**
   * Tells the detector that a host answers on no link. It waits for this before it reports the
   * peer, because a firewall may drop its pings. Without that wait, a standby replaces a slow but
   * fit owner in the script {@code lone-slow-owner-wakes-late}.
   */
  private void reportSilentLinks(SilentPeer peer, StepEffects out) {
    boolean before = peer.linksSilent;
    peer.linksSilent =
        !terms.policy().hasGrace()
            || peer.watched.entrySet().stream()
                .filter(on -> !linkChecks.heartbeatsUseOtherLink(peer.node, on.getKey()))
                .allMatch(on -> on.getValue().misses() >= 2);
    if (peer.linksSilent && !before) {
      out.frame(new Effect.JudgeStall(peer.member, Stall.Finding.LINKS_SILENT));
    }
  }

  @Override
  public long deadlineNanos() {
    long next = outage == null ? Instants.NEVER : step.listening().when(outage.deadlineNanos());
    next = Instants.earlier(next, serving.deadlineNanos());
    for (SilentPeer peer : silent.values()) {
      next = Instants.earlier(next, peer.neededNanos);
      next = Instants.earlier(next, peer.lastTimeoutNanos);
    }
    return next;
  }
}
