package dev.starling.core.absence.delay;

import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.Silence;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ClaimRule;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.Proposal;
import dev.starling.core.ownership.placement.Takeover;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@code takeoverDelay} to the services that have no primary.
 *
 * <p>Suppose that n1 owns such an IP, and its switch port flaps. n2 wins the election at once.
 * Without this part it would claim the IP and run {@code onClaim}, and undo both when n1 returns.
 * Instead n2 claims only when n1 has been away for the delay, so a short outage runs no command.
 *
 * <p>Each owner declares its IPs in {@link HeldIps}. Of two different delays the longer applies,
 * because n1 relies on its own. The IPs also wait while a returned n1 settles. A node that has
 * drained is not awaited, and {@code starling promote} ends the wait.
 */
public final class TakeoverDelays implements ElectionPart, FieldSource {
  /**
   * Delays this node's claim while the last owner may resume.
   *
   * @param delayed the IPs that have a delay
   * @param kept those that this node has served last
   * @param awaited the IPs that a settling or missing peer holds
   */
  private record Rule(Set<ServiceIp> delayed, Set<ServiceIp> kept, Set<ServiceIp> awaited)
      implements ClaimRule {
    @Override
    public @Nullable Silence objection(Proposal proposal) {
      // The peer's file may list another IP of the service.
      boolean waits =
          proposal.isLocalGain()
              && delayed.contains(proposal.ip())
              && proposal.together().stream().noneMatch(kept::contains)
              && proposal.together().stream().anyMatch(awaited::contains);
      return waits ? Silence.AWAITING_OWNER : null;
    }
  }

  /** A peer that has left the view without a drain. */
  private record Missing(HeldIps held, long sinceNanos) {}

  private final StepContext step;
  private final MemberTable members;
  private final OwnerTable table;
  private final PeerField<HeldIps> declared =
      new PeerField<>(FieldCodec.HELD_IPS, HeldIps::parse, null);
  private final Map<String, Missing> missing = new HashMap<>();

  /** The peers that send no field, and so would take an IP of this node without a delay. */
  private final Set<String> impatient = new HashSet<>();

  private Map<ServiceIp, Long> delays = Map.of();

  /** The nodes that may own an IP with a delay. */
  private Set<String> eligible = Set.of();

  private Set<ServiceIp> kept = Set.of();
  private ClaimRule rule = ClaimRule.NONE;
  private @Nullable List<Byte> field;
  private boolean outnumbered;
  private long membersRevision = -1;
  private long election = -1;
  private long deadlineNanos = Instants.NEVER;

  public TakeoverDelays(StepContext step, MemberTable members, OwnerTable table) {
    this.step = step;
    this.members = members;
    this.table = table;
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (it, _, _) -> plan(it));
    on.change(
        Event.MissingNodesDismissed.class,
        (_, _, _) -> {
          missing.clear();
          membersRevision = -1;
        });
    on.change(
        Event.ViewInstalled.class,
        (_, now, _) -> step.viewChange().leavers().forEach((node, last) -> left(node, last, now)));
  }

  private void left(String node, Description last, long nowNanos) {
    HeldIps held = declared.byNode().get(node);
    if (held != null && !last.draining()) {
      missing.put(node, new Missing(held, nowNanos));
    }
  }

  private void plan(Event.PlanChanged changed) {
    delays = new HashMap<>();
    eligible = new HashSet<>();
    for (ServicePlan service : changed.plan().services()) {
      Takeover takeover = changed.placement().takeover(service.name());
      if (takeover.waits() && !takeover.promotes()) {
        service.ips().forEach(ip -> delays.put(ip, takeover.delayNanos()));
        changed.plan().expected().stream()
            .filter(node -> service.eligibility().of(node) != null)
            .forEach(eligible::add);
      }
    }
    missing.keySet().retainAll(changed.plan().expected());
    impatient.retainAll(changed.plan().expected());
    membersRevision = -1;
    election = -1;
  }

  @Override
  public void prepare(ElectionInputs inputs, long nowNanos, StepEffects out) {
    outnumbered = inputs.quorum().isOutnumbered();
    if (membersRevision == members.revision() && !Instants.hasCome(deadlineNanos, nowNanos)) {
      return;
    }
    membersRevision = members.revision();
    deadlineNanos = Instants.NEVER;
    if (delays.isEmpty()) {
      rule = ClaimRule.NONE;
      return;
    }
    declared.update(members);
    Set<String> described = members.nodesWithFields();
    missing.keySet().removeAll(described);
    described.stream().filter(members::sharesServicesWith).forEach(impatient::add);
    impatient.removeAll(declared.byNode().keySet());
    rule = new Rule(delays.keySet(), kept, awaited(inputs.facts(), nowNanos));
  }

  private Set<ServiceIp> awaited(Map<String, NodeFacts> facts, long nowNanos) {
    Set<ServiceIp> awaited = new HashSet<>();
    declared
        .byNode()
        .forEach(
            (node, held) -> {
              NodeFacts member = facts.get(node);
              if (member != null && !member.settled()) {
                awaited.addAll(held.delaysNanos().keySet());
              }
            });
    for (Missing peer : missing.values()) {
      for (var held : peer.held.delaysNanos().entrySet()) {
        ServiceIp ip = held.getKey();
        long delayNanos = Math.max(delays.getOrDefault(ip, 0L), held.getValue());
        long endNanos = peer.sinceNanos + delayNanos;
        if (!Instants.hasCome(endNanos, nowNanos)) {
          awaited.add(ip);
          deadlineNanos = Instants.earlier(deadlineNanos, endNanos);
        }
      }
    }
    return awaited;
  }

  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    if (assignment.election() == election) {
      return;
    }
    election = assignment.election();
    Set<ServiceIp> served = new HashSet<>(delays.keySet());
    served.removeIf(
        ip ->
            !assignment.owned().containsKey(ip) && !step.node().equals(table.ledger.lastOwner(ip)));
    membersRevision = served.equals(kept) ? membersRevision : -1;
    kept = served;
    SortedMap<ServiceIp, Long> held = new TreeMap<>(delays);
    held.keySet().retainAll(kept);
    field = delays.isEmpty() ? null : new HeldIps(held).encode();
  }

  /** Returns the claim rule of this step. */
  public ClaimRule rule() {
    return rule;
  }

  /** Whether the view has more than half of the nodes, which see this one settle and wait. */
  public boolean hasQuorum() {
    return !outnumbered;
  }

  /** Whether each peer that may own an IP with a delay is expected to wait for this node. */
  public boolean isAwaited() {
    return Collections.disjoint(eligible, impatient);
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.HELD_IPS, field);
  }

  @Override
  public long deadlineNanos() {
    return deadlineNanos;
  }
}
