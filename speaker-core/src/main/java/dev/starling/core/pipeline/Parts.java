package dev.starling.core.pipeline;

import dev.starling.core.absence.ProxyTable;
import dev.starling.core.absence.delay.TakeoverDelays;
import dev.starling.core.absence.early.EarlyClaims;
import dev.starling.core.absence.primary.Primaries;
import dev.starling.core.absence.restart.GraceServiceProbes;
import dev.starling.core.absence.restart.ProxyAdvertiser;
import dev.starling.core.absence.restart.RestartGrace;
import dev.starling.core.absence.stall.StallGrace;
import dev.starling.core.announce.address.HostAddresses;
import dev.starling.core.announce.bgp.BgpAdvertiser;
import dev.starling.core.announce.l2.L2Advertiser;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.announce.l2.OutsideClaims;
import dev.starling.core.announce.l2.SilentOwnerProbe;
import dev.starling.core.announce.provider.ProviderRoutes;
import dev.starling.core.announce.serviceroute.OwnerRoutes;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.QuorumTracker;
import dev.starling.core.cluster.UniqueGuard;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.connections.Connections;
import dev.starling.core.connections.balance.Admission;
import dev.starling.core.connections.balance.Balancing;
import dev.starling.core.connections.balance.Graces;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.health.serviceprobe.ServiceProbes;
import dev.starling.core.ownership.Advertiser;
import dev.starling.core.ownership.ClaimRuleSource;
import dev.starling.core.ownership.ClaimRules;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.FailoverTracker;
import dev.starling.core.ownership.HeadStart;
import dev.starling.core.ownership.MergeCarryOver;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.OwnershipReconciler;
import dev.starling.core.ownership.ServingConditions;
import dev.starling.core.ownership.TrafficKeeper;
import dev.starling.core.ownership.damping.FailbackDamping;
import dev.starling.core.ownership.placement.Allotter;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.ownership.servicelist.ServiceLists;
import dev.starling.core.ownership.spread.EvenSpread;
import dev.starling.core.ownership.stale.StalePlans;
import dev.starling.core.pipeline.explain.StateTracker;
import dev.starling.core.step.Feedback;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.membership.MemberId;
import dev.starling.membership.Observers;
import java.util.ArrayList;
import java.util.List;

/** Builds the parts of a speaker, and lists them in the order in which each stage visits them. */
final class Parts {
  final StepContext step;
  final LocalNode local;
  final OwnerTable table = new OwnerTable();
  final LinkTable links = new LinkTable();
  final LinkChecks linkChecks;
  final NodeRecords nodes;
  final QuorumTracker quorums;
  final UniqueGuard guard;
  final Placement placement;
  final L2Advertiser l2;
  final BgpAdvertiser bgp;
  final RestartGrace restarts;
  final StallGrace stalls;
  final Primaries primaries;
  final TakeoverDelays delays;
  final EarlyClaims early;
  final OwnershipReconciler ownership;
  final ServiceLists serviceLists;
  final StartConditions start;
  final Candidacy candidacy;
  final StalePlans stale;
  final ServiceProbes probes;
  final Connections connections;
  final HostAddresses addresses;
  final FailbackDamping damping;
  final Describer describer;
  final Handover handover;
  final StateTracker state;
  final List<Part> all;
  final List<ElectionPart> electionParts;
  final List<Advertiser> advertisers;
  private final List<ClaimRuleSource> ruleSources;

  // Some parts visit all others of a kind. These lists are filled once all parts exist.
  final List<FieldSource> fieldSources = new ArrayList<>();
  final List<TrafficKeeper> keepers = new ArrayList<>();
  private final List<Allotter> allotters = new ArrayList<>();

  Parts(
      MemberId self,
      String node,
      long settleNanos,
      long leaseNanos,
      Observers observers,
      long seed,
      long nowNanos) {
    step = new StepContext(node, leaseNanos);
    local = LocalNode.start(self, node, settleNanos);
    MemberTable members = local.members();
    var failovers = new FailoverTracker();
    quorums = new QuorumTracker(step, local);
    guard = new UniqueGuard(self, members, step.leaseNanos(), observers);
    linkChecks = new LinkChecks(node, members, table);
    placement = new Placement(node, members, local.exchange());
    nodes = new NodeRecords(members, step.crashHints(), linkChecks::addressesOf);
    l2 = new L2Advertiser(step, members, table, links, nodes, placement, seed);
    bgp = new BgpAdvertiser(step, local, table, placement.rank(), nodes);
    restarts = new RestartGrace(step, local, nodes, table, linkChecks, placement, failovers);
    var proxyTable = new ProxyTable();
    stalls =
        new StallGrace(step, members, table, links, linkChecks, guard, restarts, nodes, proxyTable);
    var proxies =
        new ProxyAdvertiser(step, restarts, links, guard, proxyTable, stalls::stalledNodes);
    var carryOver = new MergeCarryOver(step, members, local.own(), placement, links::hasMac);
    var rules = new ClaimRules(step, members, guard, placement, table.reservations, l2.segment());
    ownership =
        new OwnershipReconciler(
            step, local, table, placement, rules, carryOver, proxies, failovers);
    primaries =
        new Primaries(
            step,
            local,
            new Primaries.Surroundings(links, linkChecks, placement, ownership, restarts));
    delays = new TakeoverDelays(step, members, table);
    early = new EarlyClaims(step, members, nodes, links, ownership, failovers);
    serviceLists = new ServiceLists(step, local, links::advertisedNames, ownership);
    stale = new StalePlans(node, members, local.exchange(), ownership);
    probes = new ServiceProbes(step, local, table, placement, restarts::isResuming);
    connections = new Connections(step, members, table, placement.health());
    connections.divideFlowsWith(newBalancing());
    damping =
        new FailbackDamping(
            step, local, table, placement, restarts::isRestarting, connections::shares);
    addresses =
        new HostAddresses(step, placement.health(), links::hasLostCard, List.of(new OwnerRoutes()));
    describer = new Describer(step, local, links, placement, allotters, ownership, fieldSources);
    start = new StartConditions(local, linkChecks, guard, placement, restarts, probes);
    candidacy =
        new Candidacy(step, local, links, quorums, restarts, placement, damping, describer, start);
    handover = new Handover(local, restarts, table, keepers, bgp, primaries);
    state = new StateTracker(step, local, quorums, this::isIdle, l2::answeredElsewhere, nowNanos);
    all = inOrder(rules, carryOver, proxies, proxyTable);
    electionParts = ofType(ElectionPart.class);
    advertisers = ofType(Advertiser.class);
    ruleSources = ofType(ClaimRuleSource.class);
    fieldSources.addAll(ofType(FieldSource.class));
    keepers.addAll(ofType(TrafficKeeper.class));
    allotters.addAll(ofType(Allotter.class));
  }

  /**
   * Lists the parts. Each part sees this step's results of the parts before it. What it needs of
   * those after it is in the {@link Feedback}.
   */
  private List<Part> inOrder(
      ClaimRules rules, MergeCarryOver carryOver, ProxyAdvertiser proxies, ProxyTable proxyTable) {
    return List.of(
        new Recorder(step, local.members(), quorums, restarts, stalls),
        // The state of the group. InputLog follows ownership, whose rankings it needs to log a
        // plan.
        quorums,
        new GraceServiceProbes(restarts, local, table, step.hosts()),
        restarts,
        ownership,
        new InputLog(step, local.members(), table),
        guard,
        rules,
        // What this node can serve. Candidacy sends the description with the results of the parts
        // before it, and must see a link event before l2 has stored it.
        new DrainAbility(local, placement.rank(), probes.dataPlane(), connections),
        probes,
        placement,
        new Connectivity(step, local, nodes, links, linkChecks, quorums, restarts, bgp),
        nodes,
        new SilentOwnerProbe(step.node(), local.own(), nodes, quorums, table, links),
        new HeadStart(step, local, nodes, quorums, table),
        carryOver,
        new ServingConditions(step, local, nodes, quorums, placement),
        serviceLists,
        candidacy,
        new EvenSpread(step, local, placement, ownership, restarts::isAnyUnderWay, this::isCalm),
        stale,
        primaries,
        delays,
        // What this node answers, announces and asks of its kernel.
        early,
        stalls,
        new OutsideClaims(local.members(), table, nodes),
        l2,
        proxies,
        proxyTable,
        bgp,
        new ProviderRoutes(step, local, ownership, restarts::isInGrace),
        connections,
        addresses,
        // What follows from the result: changed fields, the end of a drain, and the state.
        damping,
        describer,
        handover,
        state);
  }

  private <T> List<T> ofType(Class<T> type) {
    return all.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private Balancing newBalancing() {
    var admission = new Admission(placement.rank(), probes, step);
    var graces = new Graces(restarts::isInGrace, restarts::revision);
    return new Balancing(step.node(), local.members(), table, connections, admission, graces);
  }

  /** Collects the facts that flow from later parts to earlier ones. */
  Feedback feedback() {
    return new Feedback(
        stalls.isAnyPeerSilent(),
        stalls.arePeersLate(),
        stale.delaysCandidacy(),
        connections.delaysCandidacy(),
        bgp.announced(),
        damping.delays().stream()
            .map(it -> new Feedback.Delayed(it.node(), it.service()))
            .toList());
  }

  /** Collects the claim rules of the parts above the election, once they have prepared it. */
  ClaimRules.Others rules() {
    return new ClaimRules.Others(
        ruleSources.stream().map(ClaimRuleSource::claimRule).toList(),
        probes.awaitingRules(),
        delays.rule(),
        primaries.rule());
  }

  /** Whether the group has a quorum, and no speaker restarts or stalls. */
  private boolean isCalm(long nowNanos) {
    return quorums.at(nowNanos).hasQuorum()
        && guard.verdict() == UniqueGuard.Verdict.FREE
        && !restarts.isAnyUnderWay()
        && !step.feedback().anyPeerStalled();
  }

  private boolean isIdle() {
    return table.rankings().isEmpty() && links.all().isEmpty();
  }
}
