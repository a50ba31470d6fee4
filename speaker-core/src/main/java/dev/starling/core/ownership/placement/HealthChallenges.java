package dev.starling.core.ownership.placement;

import dev.starling.core.Description;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.ownership.placement.ChallengeField.Challenge;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges health challenges with the peers, for all services that have checks and an owner.
 *
 * <p>Suppose that all hosts check one database, which fails. Each host notices at another point of
 * its interval. Without challenges, the IP would move from the first host that notices to one that
 * has not yet, and on again, although no host is better. So before a change of health moves an IP,
 * the node asks its peers to repeat their checks.
 *
 * <p>{@link HealthChange} has that rule for one service, and {@link ChallengeAnswers} the peer's
 * side. This class routes the results and the peers' fields to them, and sends their requests.
 * SharedCheckSimTest and the script {@code shared-check} show that no IP moves.
 */
public final class HealthChallenges {
  private final ChallengeAnswers answers = new ChallengeAnswers();
  private final RerunGuard guard = new RerunGuard();
  private final PeerField<ChallengeField> fields =
      new PeerField<>(FieldCodec.HEALTH_CHALLENGES, ChallengeField::parse, ChallengeField.EMPTY);

  /** The services whose lead this speaker has challenged since it began to settle again. */
  private final Set<String> challengedLeads = new HashSet<>();

  private SortedMap<String, HealthChange> changes = new TreeMap<>();
  private Map<ServiceIp, String> owners = Map.of();
  private List<Challenge> sent = List.of();
  private long membersRevision = -1;
  private long nextId;

  /** The ids of the batches count down from here. */
  private long firstId;

  private long deadlineNanos = Instants.NEVER;
  private boolean starting = true;
  private boolean wasCandidate;
  private boolean delaysCandidacy;
  private boolean stale;
  private long revision;

  /**
   * This node's part in the last election.
   *
   * @param owners the same map while they do not change
   * @param inherited the IPs of the previous speaker
   * @param held the IPs that this node holds by a failback time
   */
  record Role(
      String node,
      boolean candidate,
      Map<ServiceIp, String> owners,
      Set<ServiceIp> inherited,
      Set<ServiceIp> held) {}

  HealthChallenges() {}

  void handle(Event event, long nowNanos) {
    switch (event) {
      case Event.PlanChanged changed -> plan(changed, nowNanos);
      case Event.HealthChanged result -> {
        HealthChange change = changes.get(result.service());
        if (change != null) {
          change.record(
              result, result.batch() == 0 ? nextId++ : firstId - result.batch(), starting);
          stale = true;
        }
      }
      case Event.ChecksRan result when guard.finish(result.id()) -> {
        answers.ran(result);
        for (HealthChange change : changes.values()) {
          change.ran(result.id());
        }
        stale = true;
      }
      default -> {}
    }
  }

  private void plan(Event.PlanChanged changed, long nowNanos) {
    if (nextId == 0) {
      // The ids must differ from those of the peers, and of this node's previous speaker.
      nextId = MemberId.hash(changed.linkPolicy().node()) + nowNanos;
      firstId = nextId;
    }
    SortedMap<String, HealthChange> kept = new TreeMap<>();
    for (ServicePlan service : changed.plan().services()) {
      ServiceRule rule = changed.placement().services().get(service.name());
      if (rule != null && rule.untested() != ServiceHealth.HEALTHY) {
        HealthChange change = changes.get(service.name());
        change = change == null ? new HealthChange(service) : change;
        change.plan(service, rule.leader() != null);
        kept.put(service.name(), change);
      }
    }
    stale |= !changes.isEmpty() || !kept.isEmpty();
    changes = kept;
  }

  /** Sets whether this speaker hears none of its peers, so that its checks may fail for that. */
  public void followNetwork(boolean deaf, long nowNanos, StepEffects out) {
    guard.follow(deaf, nowNanos);
    guard.repeatDue(out);
  }

  /** Answers the peers' challenges and advances this node's, before its standing is derived. */
  @SuppressWarnings("ReferenceEquality") // called in each step, and there may be thousands of IPs
  void advance(
      MemberTable members,
      PeerField<Standing> standings,
      Role role,
      long nowNanos,
      StepEffects out) {
    stale |= role.candidate != wasCandidate;
    wasCandidate = role.candidate;
    starting &= !role.candidate;
    boolean news = membersRevision != members.revision();
    if (!stale && !news && role.owners == owners && !Instants.hasCome(deadlineNanos, nowNanos)) {
      return;
    }
    // While this speaker settles again, its election names peers that are still waiting for it.
    if (starting || role.candidate) {
      changes.values().forEach(it -> it.elected(role.node, role.owners, role.inherited, role.held));
    }
    challengeLeads(members, standings, role.candidate);
    boolean open = changes.values().stream().anyMatch(HealthChange::isOpen);
    revision += open || (stale && !changes.isEmpty()) ? 1 : 0;
    stale = false;
    owners = role.owners;
    membersRevision = members.revision();
    fields.update(members);
    if (news) {
      List<Challenge> theirs = new ArrayList<>();
      fields.byNode().values().forEach(field -> theirs.addAll(field.challenges()));
      answers.follow(theirs, this::serviceOf).forEach(run -> guard.send(run, nowNanos, out));
    }
    advanceOwn(open ? peers(members, standings) : List.of(), nowNanos, out);
  }

  /* Once each time that this speaker settles again, before it becomes a candidate. */
  private void challengeLeads(
      MemberTable members, PeerField<Standing> standings, boolean candidate) {
    if (starting || candidate) {
      challengedLeads.clear();
    } else if (!changes.isEmpty() && members.hasAllFields()) {
      List<HealthChange.Peer> peers = peers(members, standings);
      changes.forEach(
          (service, change) -> {
            if (!challengedLeads.contains(service) && change.challengeLead(peers, nextId)) {
              challengedLeads.add(service);
              nextId++;
            }
          });
    }
  }

  private void advanceOwn(List<HealthChange.Peer> peers, long nowNanos, StepEffects out) {
    // The services of a batch share one id, and so one challenge and one retry.
    Map<Long, Challenge> next = new LinkedHashMap<>();
    Set<Long> retries = new HashSet<>();
    deadlineNanos = Instants.NEVER;
    delaysCandidacy = false;
    for (HealthChange change : changes.values()) {
      Effect.RunChecks retry = change.advance(peers, owners, starting, nowNanos);
      if (retry != null && retries.add(retry.id())) {
        guard.send(retry, nowNanos, out);
      }
      Challenge challenge = change.sent();
      // The other challenges follow as these end.
      if (challenge != null && next.size() < ChallengeField.CHALLENGES_MAX) {
        next.putIfAbsent(challenge.id(), challenge);
      }
      deadlineNanos = Instants.earlier(deadlineNanos, change.deadlineNanos());
      delaysCandidacy |= change.delaysCandidacy();
    }
    sent = List.copyOf(next.values());
  }

  private List<HealthChange.Peer> peers(MemberTable members, PeerField<Standing> standings) {
    standings.update(members);
    Map<String, Description> descriptions = new HashMap<>();
    for (MemberId member : members.others()) {
      descriptions.put(members.nameOf(member), members.descriptionOf(member));
    }
    List<HealthChange.Peer> peers = new ArrayList<>();
    for (var standing : standings.byNode().entrySet()) {
      String node = standing.getKey();
      if (members.votesOnly(node)) {
        continue;
      }
      Description said = descriptions.getOrDefault(node, Description.UNKNOWN);
      peers.add(
          new HealthChange.Peer(
              node, said.settled(), said.draining(), standing.getValue(), fields.of(node)));
    }
    return peers;
  }

  private @Nullable String serviceOf(int hash) {
    for (var each : changes.entrySet()) {
      if (each.getKey().hashCode() == hash && each.getValue().canRerun()) {
        return each.getKey();
      }
    }
    return null;
  }

  /** Takes the entry that follows from a service's latest result, and returns those to declare. */
  List<Standing.Entry> declare(String service, Standing.Entry latest) {
    HealthChange change = changes.get(service);
    return change == null ? List.of(latest) : change.declare(latest);
  }

  /** See {@link ChallengeAnswers#release}. */
  void release(boolean standingAcknowledged) {
    answers.release(standingAcknowledged);
  }

  /** Whether a starting speaker's results differ from a peer's, and are not confirmed yet. */
  boolean delaysCandidacy() {
    return delaysCandidacy;
  }

  /** Returns a counter that grows whenever {@link #declare} may give another result. */
  long revision() {
    return revision;
  }

  /** Returns the field for this node's description; null if it is empty. */
  public @Nullable List<Byte> field() {
    return bytesMax() == 0 ? null : new ChallengeField(sent, answers.released()).encode();
  }

  /** Returns the size that the field can reach in this step. */
  public int bytesMax() {
    return ChallengeField.bytes(sent.size(), answers.size());
  }

  public long deadlineNanos() {
    return deadlineNanos;
  }
}
