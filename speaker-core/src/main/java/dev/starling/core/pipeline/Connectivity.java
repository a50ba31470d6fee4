package dev.starling.core.pipeline;

import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.core.absence.restart.RestartGrace;
import dev.starling.core.announce.bgp.BgpAdvertiser;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.cluster.IsolationDetector;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.QuorumTracker;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.RoutinePart;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.ViewChange;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.List;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the link checks and the isolation detector, and applies their verdicts to the links. */
final class Connectivity implements RoutinePart, FieldSource {
  private final LocalNode local;
  private final NodeRecords nodes;
  private final LinkTable links;
  private final QuorumTracker quorums;
  private final RestartGrace restarts;
  private final BgpAdvertiser bgp;
  private final StepContext step;
  private final LinkChecks linkChecks;
  private final IsolationDetector isolation;
  private boolean awaitsReports;
  private LinkChecks.Group group =
      new LinkChecks.Group(
          /* members= */ 1, /* alone= */ false, /* reported= */ false, /* settled= */ false);

  Connectivity(
      StepContext step,
      LocalNode local,
      NodeRecords nodes,
      LinkTable links,
      LinkChecks linkChecks,
      QuorumTracker quorums,
      RestartGrace restarts,
      BgpAdvertiser bgp) {
    this.step = step;
    this.local = local;
    this.nodes = nodes;
    this.links = links;
    this.linkChecks = linkChecks;
    this.quorums = quorums;
    this.restarts = restarts;
    this.bgp = bgp;
    isolation = local.isolation();
  }

  @Override
  public void subscribe(Subscriptions on) {
    linkChecks.subscribe(on);
    on.change(Event.PlanChanged.class, (it, _, _) -> isolation.plan(it.plan(), it.linkPolicy()));
    on.report(Event.ProbeAnswered.class, (it, now, _) -> answered(it, now));
    on.report(Event.WitnessHeard.class, (_, _, _) -> !isolation.isIdle());
    on.change(
        Event.OutsiderHeard.class, (it, now, _) -> outsiderHeard(it.outsider().member(), now));
    on.change(Event.ViewInstalled.class, (_, now, _) -> viewInstalled(step.viewChange(), now));
    on.change(Event.Suspected.class, (it, now, _) -> suspected(it, now));
  }

  /** Returns whether the isolation detector needs the reply. {@link #advance} judges the link. */
  private boolean answered(Event.ProbeAnswered reply, long nowNanos) {
    isolation.neighbourAnswered(reply);
    linkChecks.answered(reply, step.listeningAtArrival(nowNanos));
    return !isolation.isIdle();
  }

  private void outsiderHeard(MemberId member, long nowNanos) {
    if (local.members().nodeOf(member) != null) {
      isolation.peerHeard(step.listening().at(nowNanos));
    }
  }

  private void viewInstalled(ViewChange change, long nowNanos) {
    isolation.viewInstalled(change.orderly());
    if (change.orderly() && !change.leavers().isEmpty() && step.hasLease()) {
      isolation.peersDrained(step.listening().at(nowNanos));
    }
    if (!change.leavers().isEmpty() && local.members().others().isEmpty()) {
      isolation.peersLost(step.hasLease(), areFormerPeersMissing());
    }
  }

  private void suspected(Event.Suspected it, long nowNanos) {
    isolation.suspected(step.listening().at(nowNanos));
    if (it.silent() && it.lastHeardNanos() != 0) {
      discardEarlyReplies(it.lastHeardNanos(), nowNanos);
    }
  }

  /** Runs the link checks alone. Only a changed result concerns the other parts. */
  @Override
  public boolean advance(long nowNanos, StepEffects out) {
    return Instants.hasCome(linkChecks.gracesDueNanos(), nowNanos)
        || linkChecks.update(group, step.listening().at(nowNanos), out)
        || !isSteady(nowNanos);
  }

  @Override
  public boolean isSteady(long nowNanos) {
    return isolation.isIdle() && linkChecks.isSteady(step.listening().at(nowNanos));
  }

  private boolean areFormerPeersMissing() {
    MemberTable members = local.members();
    return members.previous().members().stream()
        .allMatch(it -> members.isSelf(it) || nodes.speaker(it).isMissing());
  }

  /*
   * The link may have worked for one more heartbeat, a third of the timeout at most. After a longer
   * silence, the peer's host may have answered until one timeout before the suspicion.
   */
  private void discardEarlyReplies(long heardNanos, long nowNanos) {
    long silentNanos = Math.clamp(step.arrivedNanos() - heardNanos, 0, step.leaseNanos());
    long failedNanos = step.arrivedNanos() - silentNanos * 2 / 3;
    isolation.discardRepliesUntil(
        step.listening().atEarlier(failedNanos, nowNanos), step.listening().at(nowNanos));
  }

  @Override
  public void derive(long nowNanos, StepEffects out) {
    boolean alone = quorums.at(nowNanos).isAlone();
    checkLinks(alone, nowNanos, out);
    checkIsolation(alone, nowNanos, out);
  }

  private void checkLinks(boolean alone, long nowNanos, StepEffects out) {
    MemberTable members = local.members();
    boolean reported = members.hasAllFields() || step.isViewOld(nowNanos);
    group = new LinkChecks.Group(members.members().size(), alone, reported, local.isCandidate());
    linkChecks.endGraces(alone, nowNanos);
    linkChecks.update(group, step.listening().at(nowNanos), out);
    links.demote(linkChecks.demotion(), linkChecks.unwitnessed());
    links.reachesRouter(bgp.reachesRouter());
    awaitsReports = !reported && linkChecks.isPending();
  }

  private void checkIsolation(boolean alone, long nowNanos, StepEffects out) {
    // An idle detector gets no reply: the fault that it must judge later may follow that.
    if (!isolation.isIdle()) {
      for (LinkState link : links.uplinks().links()) {
        OwnLinks.Reply reply = linkChecks.replyForAllLinks(link.name(), step.ownLinks());
        if (reply != null) {
          isolation.witnessHeard(reply.listeningNanos());
        }
      }
    }
    MemberTable members = local.members();
    var state =
        new IsolationDetector.GroupState(
            alone,
            members.expectedMembers() == 2,
            members.isAnyPeerDraining() || restarts.isAnyPeerRestarting(),
            step.hasLease());
    isolation
        .update(state, links.uplinks(), linkChecks::isProven, step.listening().at(nowNanos))
        .forEach(out::send);
    links.suppress(isolation.unverifiedLinks());
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.LINK_REPORTS, linkChecks.field());
  }

  @Override
  public List<Problem> problems() {
    SortedSet<String> weak = isolation.weakEvidence().links();
    if (weak.isEmpty()) {
      return linkChecks.problems();
    }
    Problem replaced =
        ProblemCode.WITNESS_REPLACED.of(
            "Neither a peer nor the witness%s answers on %s, but another machine does. On that weaker evidence this node serves its `available` IPs there. A service with `policy: unique`, `onClaim` or a provider's route has no owner here meanwhile."
                .formatted(witnessesOf(weak), String.join(" and ", weak)),
            "Check the router, the peers and this host's uplink. If the router can fail together with a peer, add another always-on neighbour to `witness`.");
    return Stream.concat(Stream.of(replaced), linkChecks.problems().stream()).toList();
  }

  /** Returns their addresses after a space, or "" if the links have none. */
  private String witnessesOf(SortedSet<String> names) {
    String addresses =
        linkChecks.evidence().entrySet().stream()
            .filter(link -> names.contains(link.getKey()))
            .flatMap(link -> link.getValue().witnesses().stream())
            .map(ServiceIp::text)
            .distinct()
            .collect(Collectors.joining(" or "));
    return addresses.isEmpty() ? "" : " " + addresses;
  }

  @Override
  public long deadlineNanos() {
    long probes = Instants.earlier(linkChecks.deadlineNanos(), isolation.deadlineNanos());
    return Instants.earlier(
        Instants.earlier(step.listening().when(probes), linkChecks.gracesDueNanos()),
        awaitsReports ? step.descriptionsDueNanos() : Instants.NEVER);
  }
}
