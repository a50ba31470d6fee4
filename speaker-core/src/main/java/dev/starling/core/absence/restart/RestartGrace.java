package dev.starling.core.absence.restart;

import dev.starling.core.Event;
import dev.starling.core.RestartState;
import dev.starling.core.cluster.DescriptionExchange;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.cluster.nodes.Departure;
import dev.starling.core.cluster.nodes.InGrace;
import dev.starling.core.cluster.nodes.KernelProbes;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.health.linkcheck.LinkEvidence;
import dev.starling.core.health.linkcheck.Reach;
import dev.starling.core.ownership.FailoverTracker;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets an owner keep its IPs while its speaker restarts.
 *
 * <p>Suppose that n1's speaker is upgraded or crashes. n1's kernel and applications serve on, but
 * n1 leaves the view. Without this part n2 would claim its IPs, which breaks their connections and
 * may promote a standby, and they would move back seconds later. Instead n1 gets a <i>grace</i>: it
 * stays the owner, and n2 answers ARP with n1's MAC address, as its <i>proxy</i>. {@code
 * RestartSimTest} and {@code RestartIT} show that.
 *
 * <p>This class runs the following steps in order. Each speaker declares its grace, its restart and
 * the graces that it honours in a {@link RestartField}.
 *
 * <ol>
 *   <li>{@link OwnRestart}: the old speaker declares its restart and leaves, or it crashes.
 *   <li>{@link AbsentNodes}: each peer begins a grace, and ends it if the host dies, the time is
 *       up, or {@link GraceServiceProbes} finds its ports silent.
 *   <li>{@code Ballot.Retention}: the election leaves each IP with the absent node if the {@link
 *       ProxyAdvertiser} names a proxy for it.
 *   <li>{@link Resumption}: the new speaker learns its IPs, while {@link StartWaits} delays its
 *       candidacy. The grace ends when it settles, and the ordinary election then decides. The
 *       proxy answers until the announcements ({@link HandBack}).
 * </ol>
 */
public final class RestartGrace implements Part, FieldSource {

  private final StepContext step;
  private final OwnerTable table;
  private final FailoverTracker failovers;
  private final LocalNode self;
  private final MemberTable members;
  private final LinkChecks linkChecks;
  private final Placement placement;
  private final OwnRestart own;
  private final Resumption resumption;
  private final StartWaits waits;
  private final PeerField<RestartField> peers =
      new PeerField<>(FieldCodec.RESTART, RestartField::parse, RestartField.NONE);
  final AbsentNodes absent;

  private final int missLimit;
  private long peersRevision;

  /** After a pause, heartbeats from before a crash may still wait in the socket until then. */
  private long backlogEndNanos;

  private RestartField wanted = RestartField.NONE;
  private RestartField declared = RestartField.NONE;
  private int bytesMax;
  private @Nullable List<Byte> field;

  public RestartGrace(
      StepContext step,
      LocalNode self,
      NodeRecords nodes,
      OwnerTable table,
      LinkChecks linkChecks,
      Placement placement,
      FailoverTracker failovers) {
    this.step = step;
    this.table = table;
    this.linkChecks = linkChecks;
    this.placement = placement;
    this.failovers = failovers;
    this.self = self;
    members = self.members();
    own = new OwnRestart(members, self.drain());
    resumption = new Resumption(step, self, table, placement);
    waits = new StartWaits(step, self, peers, placement, own, resumption);
    absent = new AbsentNodes(members, nodes, peers, table, step.crashHints());
    missLimit = WatchedHost.missesWithin(step.leaseNanos());
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.RestartConfigured.class, (it, _, _) -> own.configure(it.graceNanos()));
    on.change(Event.RestartRequested.class, (_, now, _) -> own.request(now));
    on.change(Event.Restored.class, (it, now, _) -> restore(it.state(), now));
    on.change(Event.PlanChanged.class, (it, _, _) -> waits.planChanged(it));
    on.change(Event.SignOfLife.class, (it, now, out) -> signOfLife(it.member(), now, out));
    on.change(Event.ViewInstalled.class, (it, now, out) -> viewInstalled(it.view(), now, out));
  }

  private void restore(RestartState state, long nowNanos) {
    if (!state.isExpired(nowNanos)) {
      resumption.restore(state);
      absent.restore(state.peers(), nowNanos);
    }
  }

  private void signOfLife(MemberId member, long nowNanos, StepEffects out) {
    if (Instants.hasCome(backlogEndNanos, nowNanos)) {
      recordService(nowNanos);
      absent.signOfLife(member, out);
    }
  }

  private void viewInstalled(View view, long nowNanos, StepEffects out) {
    recordService(nowNanos);
    backlogEndNanos = nowNanos + (step.hasLease() ? 0 : step.leaseNanos());
    absent.viewChanged(view, linkChecks::addressesOf, placement::heldBy, nowNanos, out);
    absent.all().forEach(resumption::excludeOwnIps);
    absent.all().forEach(this::doubtOwnership);
  }

  @Override
  public boolean isSteady(long nowNanos) {
    // A speaker that resumes watches the backlog of its loop, which changes without an event.
    return !resumption.isResuming() && absent.all().stream().noneMatch(it -> it.probes.isInDoubt());
  }

  /**
   * Suppose that this speaker started during n1's grace, and n1's proxy n2 now restarts too. The
   * election here took n2 for the owner of n1's IPs, and an answer in n2's name would lead their
   * clients to the wrong host. So this speaker answers only for the IPs that n2 has declared as
   * held.
   */
  private void doubtOwnership(InGrace peer) {
    if (waits.awaitsMissedGrace()
        && !peers.of(peer.node()).absent().isEmpty()
        && resumption.hasJustLeft(peer)) {
      peer.isKnownToServe = Set.copyOf(peer.departure().held())::contains;
    }
  }

  @Override
  public void begin(long nowNanos) {
    recordService(nowNanos);
  }

  /**
   * Notes, before any grace ends, that its host has served until now. A failover counts from then.
   */
  private void recordService(long nowNanos) {
    for (InGrace each : absent.all()) {
      if (each.lastHeardNanos != 0) {
        failovers.servedInGrace(each.node(), each.lastHeardNanos, nowNanos);
      }
    }
  }

  /** Brings the graces up to date, before the speaker describes itself. */
  @Override
  public void derive(long nowNanos, StepEffects out) {
    boolean cutOff = self.isolation().isCutOff() || step.feedback().allPeersLate();
    if (peers.update(members)) {
      peersRevision += absent.all().isEmpty() ? 0 : 1;
      resumption.declared(peers);
    }
    resumption.update();
    boolean settled = self.own().effective().settled();
    absent.endUnconfirmed(settled, out);
    absent.update(
        each ->
            each.probes.review(
                new KernelProbes.Witnesses(step.ownLinks(), this::reachesWitnessOn),
                cutOff,
                missLimit,
                step.leaseNanos(),
                step.listening().at(nowNanos),
                out),
        step.feedback().anyPeerStalled(),
        nowNanos,
        out);
    SortedMap<Long, List<ServiceIp>> honoured = new TreeMap<>();
    absent.all().forEach(each -> honoured.put(each.departure().member().node(), each.declared()));
    wanted = new RestartField(own.graceMillis(), own.isRestarting(), honoured);
    waits.update(honoured.keySet(), nowNanos);
  }

  private boolean reachesWitnessOn(String link) {
    LinkEvidence known = linkChecks.evidence().get(link);
    return known != null && known.reach() == Reach.WITNESS;
  }

  /**
   * Returns the state for the next speaker. One that has not settled passes on what it got.
   *
   * @param keptRoutes finds the IPs whose routes outlast a node's restart, with their weights
   */
  public RestartState state(Function<String, Map<ServiceIp, Integer>> keptRoutes, long nowNanos) {
    if (!resumption.hasSettled()) {
      RestartState restored = resumption.stored();
      return restored == null
          ? new RestartState(nowNanos, List.of(), Map.of(), List.of())
          : restored;
    }
    Map<String, List<ServiceIp>> owned = table.lastOwned();
    List<RestartState.Peer> others = new ArrayList<>();
    for (InGrace each : absent.possible(linkChecks::addressesOf, nowNanos)) {
      Departure peer = each.departure();
      others.add(
          new RestartState.Peer(
              peer.node(),
              each.endNanos,
              peer.macs(),
              peer.addresses(),
              owned.getOrDefault(peer.node(), List.of()),
              keptRoutes.apply(peer.node())));
    }
    return new RestartState(
        Instants.after(nowNanos, own.graceMillis()),
        owned.getOrDefault(step.node(), List.of()),
        placement.hashKeys(),
        others);
  }

  /** See {@link StartWaits}. */
  public boolean delaysCandidacy() {
    return waits.deadlineNanos() != Instants.NEVER;
  }

  /** Whether this speaker has joined a running group that keeps no IP for it. */
  public boolean isStandby() {
    return members.isEstablished()
        && members.hasAllFields()
        && !resumption.isHonoured()
        && resumption.stored() == null;
  }

  @Override
  public int reservedBytes() {
    return 0;
  }

  /** Encodes the field into at most half of {@code room} bytes, and returns how many are left. */
  @Override
  public int fit(int room) {
    int bytes = Math.min(room / 2, RestartField.BYTES_MAX);
    if (!wanted.equals(declared) || bytes != bytesMax) {
      declared = wanted;
      bytesMax = bytes;
      field = wanted.equals(RestartField.NONE) ? null : wanted.encode(bytes);
    }
    return room - (field == null ? 0 : field.size());
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.RESTART, field);
  }

  /** Whether the peers were this node's proxies, so that its first claims are no failover. */
  public boolean isResuming() {
    return resumption.isResuming();
  }

  /** Whether the peers have declared whether they honour a grace of this node. */
  public boolean knowsPeers() {
    return own.knowsPeers();
  }

  /** Whether {@code peer} may be a proxy for a restarting node that has no grace here. */
  public boolean hasMissedAGraceOf(String peer, Map<String, NodeFacts> present) {
    Set<Long> missing = new HashSet<>(peers.of(peer).absent().keySet());
    absent.all().forEach(each -> missing.remove(each.departure().member().node()));
    present.values().stream()
        .filter(NodeFacts::settled)
        .forEach(each -> missing.remove(MemberId.hash(each.node())));
    return !missing.isEmpty();
  }

  /** Whether any member knows of a restart that is under way. */
  public boolean isAnyUnderWay() {
    return own.isRestarting()
        || !absent.all().isEmpty()
        || peers.all().anyMatch(each -> each.restarting() || !each.absent().isEmpty());
  }

  /** Whether a member has declared its restart. */
  public boolean isAnyPeerRestarting() {
    return peers.all().anyMatch(RestartField::restarting);
  }

  /** Whether the node's speaker has declared a restart; valid until the next {@link #derive}. */
  public boolean isRestarting(String node) {
    return peers.of(node).restarting();
  }

  /** Whether the node's host serves on while its speaker restarts, planned or not. */
  public boolean isInGrace(String node) {
    return absent.get(node) != null;
  }

  /** Ends the grace of a node that has released its services, because no speaker follows there. */
  public void released(String node, StepEffects out) {
    recordService(step.arrivedNanos());
    absent.stoppedServing(member -> member.node() == MemberId.hash(node), out);
  }

  /** Whether this speaker is to end now, and to leave its addresses and routes in place. */
  public boolean leaveIfDue(DescriptionExchange exchange, long nowNanos) {
    return own.leaveIfDue(exchange.isAcknowledged(FieldCodec.RESTART, field), nowNanos);
  }

  /** The same for a speaker that has no plan or no view yet, and so no peer to inform. */
  public boolean leaveAtOnce() {
    return own.isRestarting() && self.drain().leaveAtOnce();
  }

  /** Returns the graces that this speaker honours. */
  public List<Grace> graces() {
    return absent.all().stream()
        .filter(each -> resumption.hasSettled() || !each.restored)
        .map(
            each ->
                new Grace(
                    each.node(),
                    each.departure().planned(),
                    each.endNanos,
                    each.proxies(),
                    each.answered))
        .toList();
  }

  /** Returns a counter that grows whenever the proxy of an IP may change. */
  public long revision() {
    return absent.revision() + peersRevision;
  }

  @Override
  public long deadlineNanos() {
    long next = Instants.earlier(own.deadlineNanos(), waits.deadlineNanos());
    for (InGrace each : absent.all()) {
      next =
          Instants.earlier(
              next, Instants.earlier(each.endNanos, each.declarations.deadlineNanos()));
    }
    return next;
  }
}
