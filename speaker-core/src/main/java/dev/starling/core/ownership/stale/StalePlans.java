package dev.starling.core.ownership.stale;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.Event;
import dev.starling.core.cluster.DescriptionExchange;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.OwnershipReconciler;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a node with a stale plan yield its IPs to its peers.
 *
 * <p>Suppose that n1 loses the API server, and a Service's Pods then move to n2. By its old plan n1
 * still owns the IP, and by the new plan n2 does. Both would answer, and n1 would drop its clients'
 * packets.
 *
 * <p>So n1 reports that it is without the source. n2, which has seen a change since then,
 * <i>grants</i> it the IPs that no other node can serve. n1 releases all others, and reports that
 * it yields. Only then does n2 claim them. When n1 has caught up, it waits for the peers'
 * acknowledgements before it takes IPs back. StalePlanSimTest shows each step, and that an outage
 * of all nodes moves nothing.
 */
public final class StalePlans implements ElectionPart, FieldSource {
  private static final Problem YIELDS =
      ProblemCode.PLAN_STALE.of(
          "This node has missed changes from the API server, so it announces only the IPs that no"
              + " other node can serve.",
          "Repair its path to the API server; `starling doctor` there names the error.");

  /** For the peers to read a report, probe the source and reply. */
  private static final long JUDGING_NANOS = 750_000_000L;

  /** Equal inputs give an equal result until the plan changes. */
  private record Input(
      SortedMap<String, NodeFacts> facts,
      Standings standings,
      SortedMap<String, SourceReport> reports,
      SortedSet<String> stale,
      int silentSeconds,
      boolean yields,
      boolean returning) {}

  private final String node;
  private final long hash;
  private final MemberTable members;
  private final DescriptionExchange exchange;
  private final OwnershipReconciler ownership;
  private final SourceContact contact = new SourceContact();
  private final StalePeers peers;
  private SourceReport report = SourceReport.NONE;
  private SortedSet<ServiceIp> granted = new TreeSet<>();
  private @Nullable List<Byte> field;
  private @Nullable Input last;
  private long membersRevision = -1;
  private boolean namedStale;
  private boolean idle = true;
  private long judgedNanos = NEVER;

  /** Until when this node waits for its peers to release its IPs, after it has yielded. */
  private long returnNanos = NEVER;

  public StalePlans(
      String node,
      MemberTable members,
      DescriptionExchange exchange,
      OwnershipReconciler ownership) {
    this.node = node;
    this.members = members;
    this.exchange = exchange;
    this.ownership = ownership;
    hash = MemberId.hash(node);
    peers = new StalePeers(members);
  }

  /** Follows the merges, the plans and the state of their source. */
  @Override
  public void subscribe(Subscriptions on) {
    on.report(Event.SourceSeen.class, (it, now, _) -> sourceSeen(it, now));
    on.change(Event.PlanChanged.class, (_, _, _) -> last = null);
    on.change(
        Event.ViewInstalled.class,
        (it, now, _) -> {
          if (it.view().isMerge() && contact.silentSeconds() > 0) {
            judgedNanos = now + JUDGING_NANOS;
          }
        });
  }

  /** Returns false for a sign of life of the source, while no member is without it. */
  private boolean sourceSeen(Event.SourceSeen seen, long nowNanos) {
    boolean routine = idle && contact.isConnected() && seen.connected();
    contact.seen(seen, nowNanos);
    return !routine;
  }

  @Override
  public void begin(long nowNanos) {
    judgedNanos = Instants.hasCome(judgedNanos, nowNanos) ? NEVER : judgedNanos;
  }

  /** Whether this node has rejoined without the source, and might take IPs only to yield them. */
  public boolean delaysCandidacy() {
    return judgedNanos != NEVER;
  }

  /** Takes the nodes that yield out of the election that follows. */
  @Override
  public void prepare(ElectionInputs inputs, long nowNanos, StepEffects out) {
    if (!contact.exists()) {
      return;
    }
    contact.update(report.yields(), nowNanos);
    if (membersRevision != members.revision()) {
      membersRevision = members.revision();
      peers.read(nowNanos);
      namedStale = !peers.matching(peer -> peer.grants().containsKey(hash)).isEmpty();
    }
    boolean yields = contact.silentSeconds() > 0 && namedStale;
    if (report.yields()) {
      returnNanos = yields ? NEVER : nowNanos + Delays.GAIN_NANOS;
    } else if (returnNanos != NEVER
        && (Instants.hasCome(returnNanos, nowNanos)
            || exchange.isAcknowledged(FieldCodec.SOURCE, field))) {
      returnNanos = NEVER;
    }
    boolean wasIdle = idle;
    idle = contact.silentSeconds() == 0 && returnNanos == NEVER && peers.reports().isEmpty();
    if (idle && wasIdle) {
      return;
    }
    var input =
        new Input(
            inputs.facts(),
            ownership.table().standings(),
            peers.reports(),
            peers.judge(contact, yields, out),
            contact.silentSeconds(),
            yields,
            returnNanos != NEVER);
    if (!input.equals(last)) {
      last = input;
      decide(input);
    }
  }

  private void decide(Input in) {
    var election = new StaleElection(ownership.table().rankings(), in.facts());
    SortedSet<ServiceIp> asks = new TreeSet<>();
    if (in.yields()) {
      granted = grantedByAll();
      // It only shrinks, so an IP that has moved does not return when its Service is deleted.
      asks.addAll(report.asks());
      asks.retainAll(granted);
    } else if (in.silentSeconds() > 0) {
      SortedSet<String> disconnected = peers.matching(SourceReport::isDisconnected);
      disconnected.add(node);
      if (!disconnected.containsAll(in.facts().keySet())) {
        asks = StaleElection.ipsOf(node, election.lastResorts(disconnected));
      }
    }
    report =
        new SourceReport(in.silentSeconds(), in.yields(), asks, election.grants(in.stale(), peers));
    field = report.equals(SourceReport.NONE) ? null : report.encode();
    SortedSet<String> yielding = peers.matching(SourceReport::yields);
    if (in.yields() || in.returning()) {
      yielding.add(node);
      ownership.setStaleNodes(yielding, election.refusals(yielding, node, granted));
    } else {
      ownership.setStaleNodes(yielding, election.refusals(yielding));
    }
  }

  private SortedSet<ServiceIp> grantedByAll() {
    List<SortedSet<ServiceIp>> grants =
        peers.reports().values().stream()
            .map(peer -> peer.grants().get(hash))
            .filter(Objects::nonNull)
            .toList();
    SortedSet<ServiceIp> ips = new TreeSet<>(grants.getFirst());
    grants.forEach(grant -> ips.retainAll(grant));
    return ips;
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.SOURCE, field);
  }

  /** Returns that this node yields, if it does. */
  @Override
  public List<Problem> problems() {
    return report.yields() ? List.of(YIELDS) : List.of();
  }

  @Override
  public long deadlineNanos() {
    return Instants.earlier(contact.deadlineNanos(), Instants.earlier(returnNanos, judgedNanos));
  }
}
