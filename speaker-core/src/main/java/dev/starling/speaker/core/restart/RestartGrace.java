package dev.starling.speaker.core.restart;

import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.cluster.DescriptionExchange;
import dev.starling.speaker.core.cluster.DrainState;
import dev.starling.speaker.core.cluster.IsolationDetector;
import dev.starling.speaker.core.cluster.LocalMemberState;
import dev.starling.speaker.core.cluster.LocalNode;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.PeerField;
import dev.starling.speaker.core.linkcheck.LinkChecks;
import dev.starling.speaker.core.linkcheck.LinkEvidence;
import dev.starling.speaker.core.linkcheck.Reach;
import dev.starling.speaker.core.node.HostMonitor;
import dev.starling.speaker.core.node.InGrace;
import dev.starling.speaker.core.node.KernelProbes;
import dev.starling.speaker.core.node.NodeRecords;
import dev.starling.speaker.core.node.Restart;
import dev.starling.speaker.core.ownership.FailoverTracker;
import dev.starling.speaker.core.ownership.IpRanking;
import dev.starling.speaker.core.ownership.OwnerTable;
import dev.starling.speaker.core.placement.Placement;
import dev.starling.speaker.core.step.Part;
import dev.starling.speaker.core.step.StepContext;
import dev.starling.speaker.core.step.StepEffects;
import dev.starling.speaker.core.tenure.Evidence;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.core.time.ListeningClock;
import dev.starling.speaker.core.time.PeerWait;
import dev.starling.speaker.core.wire.FieldCodec;
import dev.starling.speaker.core.wire.FieldSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Declares this speaker's grace and restart to its peers, and follows theirs. The {@link
 * ProxyAdvertiser} acts on the result.
 */
public final class RestartGrace implements Part, FieldSource {
  /** The default grace. A speaker that settles for much longer counts as stuck. */
  private static final long AWAIT_NANOS = 30_000_000_000L;

  private final String node;
  private final StepContext step;
  private final long nodeHash;
  private final OwnerTable table;
  private final Peers evidence;
  private final FailoverTracker failovers;
  private final LocalMemberState local;
  private final IsolationDetector isolation;
  private final MemberTable members;
  private final DrainState drain;
  private final LinkChecks linkChecks;
  private final Placement placement;
  private final ListeningClock listening;
  private final int missesWithinTimeout;
  private final long timeoutNanos;
  private final OwnRestart own;
  private final CatchUp catchUp;
  private final PeerField<RestartField> peers =
      new PeerField<>(FieldCodec.RESTART, RestartField::parse, RestartField.NONE);
  private final MissedRestarts missed;
  final AbsentNodes absent;

  private int missLimit;
  private long peersRevision;
  private boolean peersHonourOwnGrace;
  private boolean resuming;
  private boolean sawNoCandidate;
  private boolean hasSettled;
  private boolean mayAwait = true;
  private boolean mayListen = true;
  private long hearEndNanos = Instants.NEVER;
  private long awaitEndNanos = Instants.NEVER;
  private Set<ServiceIp> holdsFromPeers = Set.of();

  /** The same, and those that the peers have dropped just because this speaker has settled. */
  private final Set<ServiceIp> declaredOwn = new HashSet<>();

  /** The previous speaker's state, until this one has settled. */
  private @Nullable RestartState restored;

  /** After a pause, heartbeats from before a crash may still wait in the socket until then. */
  private long backlogEndNanos;

  private RestartField wanted = RestartField.NONE;
  private RestartField declared = RestartField.NONE;
  private int bytesMax;
  private @Nullable List<Byte> field;

  /**
   * What other parts know of the peers.
   *
   * @param anyStalled whether a peer is stalled
   * @param allLate whether the peers have just fallen silent together
   * @param keptRoutes finds the IPs whose routes outlast a node's restart, with their weights
   */
  public record Peers(
      BooleanSupplier anyStalled,
      BooleanSupplier allLate,
      Function<String, Map<ServiceIp, Integer>> keptRoutes) {}

  public RestartGrace(
      StepContext step,
      LocalNode self,
      NodeRecords nodes,
      OwnerTable table,
      LinkChecks linkChecks,
      Placement placement,
      FailoverTracker failovers,
      Peers evidence) {
    this.step = step;
    this.table = table;
    this.linkChecks = linkChecks;
    this.placement = placement;
    this.failovers = failovers;
    this.evidence = evidence;
    node = step.node();
    nodeHash = MemberId.hash(node);
    listening = step.listening();
    members = self.members();
    local = self.own();
    drain = self.drain();
    isolation = self.isolation();
    own = new OwnRestart(members, drain);
    catchUp = new CatchUp(listening);
    missed = new MissedRestarts(members, nodes, peers, table);
    absent = new AbsentNodes(members, nodes, peers, missed, table, step.crashHints());
    timeoutNanos = step.leaseNanos();
    missesWithinTimeout = HostMonitor.missesWithin(timeoutNanos);
    missLimit = missesWithinTimeout;
  }

  @Override
  public void record(Event event, long nowNanos, StepEffects out) {
    missed.handle(event, nowNanos);
    switch (event) {
      case Event.RestartConfigured(long graceNanos, boolean hostProbe) -> {
        own.configure(graceNanos);
        missLimit = hostProbe ? HostMonitor.MISSES_MIN : missesWithinTimeout;
      }
      case Event.RestartRequested _ -> own.request(nowNanos, out);
      case Event.Restored(RestartState state) when !state.isExpired(nowNanos) -> {
        restored = state;
        placement.restoreHashKeys(state.hashKeys());
        absent.restore(state.peers(), nowNanos);
        for (RestartState.Peer peer : state.peers()) {
          table.tenures.apply(new Evidence.Restored(peer.node(), peer.owned()));
        }
        inherit();
      }
      case Event.PlanChanged changed -> mayAwait &= changed.fromFile();
      case Event.SignOfLife(MemberId member) when Instants.hasCome(backlogEndNanos, nowNanos) ->
          absent.signOfLife(member, out);
      case Event.ViewInstalled(View view) -> {
        backlogEndNanos = nowNanos + (step.hasLease() ? 0 : timeoutNanos);
        absent.viewChanged(view, linkChecks::addressesOf, this::heldBy, nowNanos, out);
        absent.all().forEach(this::excludeOwnIps);
        absent.all().forEach(this::doubtOwnership);
      }
      default -> {}
    }
  }

  /**
   * Until this speaker settles, its election gives its own IPs to a peer. That peer has not served
   * them if it is their proxy, or has started beside this speaker and claimed none.
   */
  private void excludeOwnIps(InGrace peer) {
    Set<ServiceIp> held = Set.copyOf(peer.departure().held());
    if (restored == null && resuming && hasJustLeft(peer)) {
      inferOwnIps(peer, held);
    }
    if (restored == null || !(resuming || sawNoCandidate)) {
      return;
    }
    restored.owned().stream()
        .filter(ip -> resuming || (!held.contains(ip) && !table.ledger.isCertain(ip)))
        .forEach(peer.moved::add);
  }

  /** Without a restart file, only the peers' declarations show which IPs are this node's. */
  private void inferOwnIps(InGrace peer, Set<ServiceIp> held) {
    declaredOwn.stream().filter(ip -> !held.contains(ip)).forEach(peer.moved::add);
    // An older proxy or a full field omits IPs, and an answer for one would give it two hosts. So
    // this speaker stays silent where it ranks first, or may do so after its first checks.
    Set<ServiceIp> served = new HashSet<>(held);
    if (!placement.awaitsFirstResults()) {
      table.rankings().values().stream()
          .filter(it -> !ranksBefore(it, peer))
          .forEach(it -> served.add(it.ip()));
    }
    peer.isKnownToServe = served::contains;
  }

  private boolean ranksBefore(IpRanking ranking, InGrace peer) {
    return ranking.demand().eligibility().of(node) != null && ranking.precedes(node, peer.node());
  }

  private boolean hasJustLeft(InGrace peer) {
    return step.viewChange().leavers().containsKey(peer.node());
  }

  /** During a grace that this speaker has missed, its election takes the proxy for the owner. */
  private void doubtOwnership(InGrace peer) {
    if (awaitEndNanos != Instants.NEVER
        && !peers.of(peer.node()).absent().isEmpty()
        && hasJustLeft(peer)) {
      peer.isKnownToServe = Set.copyOf(peer.departure().held())::contains;
    }
  }

  /** A peer that has evicted this speaker could not declare what it has taken since. */
  private List<ServiceIp> heldBy(String peer) {
    List<ServiceIp> declared = placement.heldBy(peer);
    return step.hasLease()
        ? declared
        : Stream.concat(declared.stream(), table.ledger.overtakenBy(peer).stream()).toList();
  }

  /** Brings the graces up to date, before the speaker describes itself. */
  @Override
  public void derive(long nowNanos, StepEffects out) {
    for (InGrace each : absent.all()) {
      if (each.lastHeardNanos != 0) {
        failovers.servedInGrace(each.node(), each.lastHeardNanos, nowNanos);
      }
    }
    boolean cutOff = isolation.isCutOff() || evidence.allLate.getAsBoolean();
    if (peers.update(members)) {
      peersRevision += absent.all().isEmpty() ? 0 : 1;
      List<List<ServiceIp>> ours =
          peers.all().map(each -> each.absent().get(nodeHash)).filter(Objects::nonNull).toList();
      if (!peersHonourOwnGrace && !ours.isEmpty() && restored != null) {
        // Until this speaker settles, its election names the proxy, which has never served.
        table.tenures.apply(new Evidence.KeptFor(node, restored.owned()));
      }
      peersHonourOwnGrace = !ours.isEmpty();
      sawNoCandidate |= restored != null && haveAllPeersJustStarted();
      holdsFromPeers = ours.stream().flatMap(List::stream).collect(Collectors.toSet());
      if (!resuming || !local.wanted().settled()) {
        declaredOwn.clear();
      }
      declaredOwn.addAll(holdsFromPeers);
      List<ServiceIp> unknown =
          holdsFromPeers.stream().filter(ip -> !hasSettled && !table.ledger.isCertain(ip)).toList();
      table.tenures.apply(new Evidence.KeptFor(node, unknown));
      inherit();
    }
    if (!hasSettled && local.effective().settled()) {
      hasSettled = true;
      restored = null;
      inherit();
    }
    absent.endUnconfirmed(local.effective().settled(), out);
    // The peers end the grace when they learn that this speaker has settled, before it claims.
    resuming =
        local.wanted().settled() ? resuming && !local.effective().settled() : peersHonourOwnGrace;
    if (local.effective().settled()) {
      absent.resume(linkChecks::addressesOf, nowNanos, out);
    }
    absent.locate(linkChecks::addressesOf);
    absent.update(
        each ->
            each.probes.isDead(
                this::witnessesOn, cutOff, missLimit, timeoutNanos, listening.at(nowNanos), out),
        evidence.anyStalled.getAsBoolean(),
        nowNanos,
        out);
    SortedMap<Long, List<ServiceIp>> honoured = new TreeMap<>();
    absent.all().forEach(each -> honoured.put(each.departure().member().node(), each.declared()));
    missed.update(nowNanos);
    missed.declared().entrySet().stream()
        .limit(RestartField.ABSENT_MAX - honoured.size())
        .forEach(each -> honoured.put(each.getKey(), each.getValue()));
    boolean hadIps = restored != null && !restored.owned().isEmpty();
    wanted = new RestartField(own.graceMillis(), own.isRestarting(), hadIps, honoured);
    updateWaits(honoured.keySet(), nowNanos);
  }

  private boolean haveAllPeersJustStarted() {
    return !members.others().isEmpty()
        && members.hasAllFields()
        && members.others().stream().noneMatch(it -> members.descriptionOf(it).settled());
  }

  private void updateWaits(Set<Long> honoured, long nowNanos) {
    mayAwait &= !local.wanted().settled() && !Instants.hasCome(awaitEndNanos, nowNanos);
    boolean awaits = mayAwait && hasMissedAGrace(honoured);
    // The wait must not use up this node's own grace.
    long waitNanos =
        peersHonourOwnGrace
            ? Math.min(AWAIT_NANOS, own.graceMillis() * 2_000_000L / 3)
            : AWAIT_NANOS;
    awaitEndNanos = awaits ? Instants.earlier(awaitEndNanos, nowNanos + waitNanos) : Instants.NEVER;
    catchUp.update(resuming && !local.wanted().settled(), own.graceMillis(), nowNanos);
    mayListen &= !local.wanted().settled() && !Instants.hasCome(hearEndNanos, nowNanos);
    hearEndNanos =
        mayListen && mayInherit()
            ? Instants.earlier(hearEndNanos, nowNanos + PeerWait.LIMIT_NANOS)
            : Instants.NEVER;
  }

  private boolean hasMissedAGrace(Set<Long> honoured) {
    // Two speakers within their graces must not wait for each other.
    List<MemberId> exempt = peersHonourOwnGrace ? members.members() : List.of();
    return peers
        .all()
        .flatMap(each -> each.absent().keySet().stream())
        .anyMatch(
            it -> !honoured.contains(it) && exempt.stream().noneMatch(each -> each.node() == it));
  }

  private KernelProbes.Witnesses witnessesOn(String link) {
    LinkEvidence known = linkChecks.evidence().get(link);
    return known == null
        ? new KernelProbes.Witnesses(List.of(), false)
        : new KernelProbes.Witnesses(known.witnesses(), known.reach() == Reach.WITNESS);
  }

  /**
   * Whether a running group has yet to report which IPs this node must declare to keep them. Until
   * every member has described itself, a new speaker cannot send its standing either.
   */
  private boolean mayInherit() {
    // After a merge or a restart of all speakers, no peer counts as established.
    View view = members.view();
    boolean running =
        members.isEstablished() || restored != null || (view != null && view.isMerge());
    return (placement.declaresIps() || placement.field() != null)
        && !knowsPeers()
        && (running || members.others().stream().noneMatch(members::knows));
  }

  private void inherit() {
    Set<ServiceIp> ips = new HashSet<>(holdsFromPeers);
    ips.addAll(restored == null ? List.of() : restored.owned());
    placement.inherit(ips);
  }

  /** Returns the state for the next speaker. One that has not settled passes on what it got. */
  public RestartState state(long nowNanos) {
    if (!hasSettled) {
      return restored == null
          ? new RestartState(nowNanos, List.of(), Map.of(), List.of())
          : restored;
    }
    Map<String, List<ServiceIp>> owned = table.lastOwned();
    List<RestartState.Peer> others = new ArrayList<>();
    for (InGrace each : absent.possible(linkChecks::addressesOf, nowNanos)) {
      Restart.Departure peer = each.departure();
      others.add(
          new RestartState.Peer(
              peer.node(),
              each.endNanos,
              peer.macs(),
              peer.addresses(),
              owned.getOrDefault(peer.node(), List.of()),
              evidence.keptRoutes.apply(peer.node())));
    }
    return new RestartState(
        Instants.after(nowNanos, own.graceMillis()),
        owned.getOrDefault(node, List.of()),
        placement.hashKeys(),
        others);
  }

  /**
   * Whether a grace that began before this speaker started still runs. As a candidate it would take
   * those IPs, and run its commands while the restarting host cannot. Or whether it would end its
   * own grace before it knows its IPs.
   */
  public boolean delaysCandidacy() {
    return waitEndNanos() != Instants.NEVER;
  }

  private long waitEndNanos() {
    return Instants.earlier(catchUp.deadlineNanos(), Instants.earlier(awaitEndNanos, hearEndNanos));
  }

  /** Whether this speaker has joined a running group that keeps no IP for it. */
  public boolean isStandby() {
    return members.isEstablished()
        && members.hasAllFields()
        && !peersHonourOwnGrace
        && restored == null;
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
    return resuming;
  }

  /** Whether the peers have declared whether they honour a grace of this node. */
  public boolean knowsPeers() {
    return own.graceMillis() == 0 || members.hasAllFields();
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

  /** Whether the node is within the grace of a planned restart, or the wait that replaces it. */
  public boolean isAwaited(String node) {
    InGrace known = absent.get(node);
    return known == null ? missed.isAwaited(node) : known.departure().planned();
  }

  /** Whether this speaker is to end now, and to leave its addresses and routes in place. */
  public boolean leaveIfDue(DescriptionExchange exchange, long nowNanos) {
    return own.leaveIfDue(exchange.isAcknowledged(FieldCodec.RESTART, field), nowNanos);
  }

  /** The same for a speaker that has no plan or no view yet, and so no peer to inform. */
  public boolean leaveAtOnce() {
    return own.isRestarting() && drain.leaveAtOnce();
  }

  /** Returns the graces that this speaker honours. */
  public List<Grace> graces() {
    return absent.all().stream()
        .filter(each -> hasSettled || !each.restored)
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
    long next = Instants.earlier(own.deadlineNanos(), waitEndNanos());
    for (InGrace each : absent.all()) {
      next =
          Instants.earlier(
              next, Instants.earlier(each.endNanos, each.declarations.deadlineNanos()));
      next = Instants.earlier(next, listening.when(each.probes.deadlineNanos()));
    }
    return next;
  }
}
