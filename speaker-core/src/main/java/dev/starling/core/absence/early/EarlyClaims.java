package dev.starling.core.absence.early;

import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.PeerMessage;
import dev.starling.core.ServicePlan;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.nodes.DescribedHost;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.FailoverTracker;
import dev.starling.core.ownership.OwnershipReconciler;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.ShortTimers;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves the IPs of an owner whose host has died, until the election catches up.
 *
 * <p>Suppose that n1 owns an IP, and n2 is its successor:
 *
 * <ol>
 *   <li>n2 probes n1's kernel all the time ({@link OwnerWatch}). If the service keeps connections,
 *       n2 also has a forwarding rule {@linkplain Assignment#prepared ready}.
 *   <li>n1 loses its power. n2 finds it silent, and n3 agrees ({@link SecondOpinions}).
 *   <li>n2 adds the IP to those that it {@linkplain Assignment#served serves}: it sets the address,
 *       announces the IP and answers for it. n1 is still the owner, so no command runs, and no peer
 *       decides anything.
 *   <li>The view drops n1 after 0.2 s, and the election makes n2 the owner. If n1's kernel replies
 *       before that, n2 gives the IP back ({@link WrongClaims}).
 * </ol>
 *
 * <p>n1 may be alive and answer beside n2. So this applies only to the IPs that both sides of a
 * partition may serve anyway, and that have no {@code takeoverDelay}. See {@code
 * EarlyClaimSimTest}.
 */
public final class EarlyClaims implements Part, FieldSource {
  /** The longest claim without an election. It outlasts each head start of the last owner. */
  private static final long CLAIM_NANOS = 3_000_000_000L;

  /** Finding the successions visits every IP, so it waits until a failover has been announced. */
  private static final long REVIEW_NANOS = 20_000_000L;

  /** How long an owner that gets its IPs back waits for its forwarding rules. */
  private static final long RULES_NANOS = 70_000_000L;

  private static final class Claim {
    final SortedMap<ServiceIp, ServicePlan> ips;
    final long sinceNanos;
    boolean refuted;

    Claim(SortedMap<ServiceIp, ServicePlan> ips, long sinceNanos) {
      this.ips = new TreeMap<>(ips);
      this.sinceNanos = sinceNanos;
    }
  }

  /** While these stay equal, the successions do too. */
  private record Input(
      long election, long members, List<DescribedHost> hosts, Standings standings, boolean able) {}

  private final StepContext step;
  private final MemberTable members;
  private final NodeRecords nodes;
  private final LinkTable links;
  private final OwnershipReconciler ownership;
  private final FailoverTracker failovers;
  private final WrongClaims mistakes;
  private final OwnerWatches watches;
  private final SecondOpinions opinions;

  /** By the name of the owner. */
  private final SortedMap<String, Claim> claims = new TreeMap<>();

  private @Nullable ShortTimers timers;
  private Predicate<ServicePlan> isEligible = _ -> false;

  /** The IPs that this node would claim if each owner died. */
  private Map<String, SortedMap<ServiceIp, ServicePlan>> successions = Map.of();

  /** What the successions were found for; null if they must be found again. */
  private @Nullable Input reviewed;

  private long reviewNanos = Instants.NEVER;
  private long announceByNanos = Instants.NEVER;
  private long lastElection;
  private Assignment served = Assignment.NONE;

  public EarlyClaims(
      StepContext step,
      MemberTable members,
      NodeRecords nodes,
      LinkTable links,
      OwnershipReconciler ownership,
      FailoverTracker failovers) {
    this.step = step;
    this.members = members;
    this.nodes = nodes;
    this.links = links;
    this.ownership = ownership;
    this.failovers = failovers;
    mistakes = new WrongClaims(step.node());
    watches = new OwnerWatches(step, members, nodes, mistakes::takesPart);
    opinions = new SecondOpinions(step.hosts());
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.ShortTimersConfigured.class, (it, _, _) -> timers = it.timers());
    on.change(
        Event.PlanChanged.class,
        (it, _, _) ->
            isEligible =
                service ->
                    it.linkPolicy().toleratesTwoOwners(service)
                        && !it.placement().takeover(service.name()).waits());
    on.report(Event.HostsProbed.class, (_, now, out) -> probed(now, out));
    on.report(
        Event.ProbeAnswered.class,
        (_, now, out) -> {
          seekOpinions(now, out);
          return false;
        });
    on.report(
        Event.MessageReceived.class,
        (it, now, out) -> {
          received(it, now, out);
          return false;
        });
    on.report(Event.ForeignClaim.class, (it, _, _) -> it.states() && announcedByAnother(it));
  }

  private boolean probed(long nowNanos, StepEffects out) {
    opinions.advance(nowNanos, out);
    boolean refuted = false;
    for (OwnerWatch watch : watches.all()) {
      Claim claim = claims.get(watch.host.node());
      if (watch.probed() && claim != null) {
        claim.refuted = true;
        refuted = true;
      }
    }
    seekOpinions(nowNanos, out);
    return refuted;
  }

  private void seekOpinions(long nowNanos, StepEffects out) {
    for (OwnerWatch watch : watches.all()) {
      if (!claims.containsKey(watch.host.node())) {
        watches.seekOpinion(watch, nowNanos, out);
      }
    }
  }

  /**
   * Whether the next {@link #addTo} begins a claim. The handlers do not report that as a change.
   */
  public boolean isAnyClaimDue(long nowNanos) {
    for (OwnerWatch watch : watches.all()) {
      if (isClaimDue(watch, nowNanos)) {
        return true;
      }
    }
    return false;
  }

  private boolean isClaimDue(OwnerWatch watch, long nowNanos) {
    return watch.isDead(nowNanos) && !claims.containsKey(watch.host.node());
  }

  private void received(Event.MessageReceived it, long nowNanos, StepEffects out) {
    switch (it.message()) {
      case PeerMessage.SilenceQuestion question -> asked(it.from(), question, nowNanos, out);
      case PeerMessage.SilenceConfirmed opinion -> watches.confirmed(opinion, nowNanos);
      case null, default -> {}
    }
  }

  private void asked(
      MemberId from, PeerMessage.SilenceQuestion question, long nowNanos, StepEffects out) {
    DescribedHost owner = nodes.host(members.nameOf(question.owner()));
    DescribedHost asker = nodes.host(members.nameOf(from));
    if (timers != null && owner != null && asker != null) {
      opinions.asked(from, question, owner, asker, timers, nowNanos);
      opinions.advance(nowNanos, out);
    }
  }

  /** The clients have followed that announcement, so this node must not lead them back. */
  private boolean announcedByAnother(Event.ForeignClaim heard) {
    boolean refuted = false;
    for (Claim claim : claims.values()) {
      if (claim.ips.containsKey(heard.ip()) && !links.hasMac(heard.mac())) {
        claim.refuted = true;
        refuted = true;
      }
    }
    return refuted;
  }

  /** Returns the result of an election with the IPs that this node serves ahead of it. */
  public Assignment addTo(
      Assignment elected, ElectionInputs inputs, long nowNanos, StepEffects out) {
    if (timers == null) {
      return elected;
    }
    opinions.advance(nowNanos, out);
    if (mistakes.read(members)) {
      announceByNanos = Instants.earlier(announceByNanos, nowNanos + RULES_NANOS);
    }
    boolean isNew = elected.election() != lastElection;
    lastElection = elected.election();
    if (isNew) {
      claims.forEach((owner, claim) -> keepUndecided(owner, claim, elected));
    }
    boolean changed = endClaims(nowNanos, out);
    changed |= review(timers, elected, inputs, changed, nowNanos, out);
    changed |= beginClaims(nowNanos);
    if (isNew || changed) {
      SortedMap<ServiceIp, ServicePlan> early = new TreeMap<>();
      claims.values().forEach(claim -> early.putAll(claim.ips));
      served =
          elected.serving(
              early, prepared(early), served.election() + 1, isNew && elected.planChanged());
    }
    return served;
  }

  private Set<ServiceIp> prepared(SortedMap<ServiceIp, ServicePlan> early) {
    Set<ServiceIp> ips = new HashSet<>(early.keySet());
    for (OwnerWatch watch : watches.all()) {
      ips.addAll(
          successions.getOrDefault(watch.host.node(), Collections.emptySortedMap()).keySet());
    }
    return ips;
  }

  /** The survivor of a pair has no owner for a moment, while it makes sure that it is alone. */
  private void keepUndecided(String owner, Claim claim, Assignment elected) {
    claim
        .ips
        .keySet()
        .removeIf(
            ip ->
                elected.services().apply(ip) == null
                    || !elected.owners().getOrDefault(ip, owner).equals(owner));
  }

  /** Ends the claims that the election has decided, or that were wrong. Returns whether it did. */
  private boolean endClaims(long nowNanos, StepEffects out) {
    return claims
        .entrySet()
        .removeIf(
            each -> {
              Claim claim = each.getValue();
              boolean wrong =
                  !claim.ips.isEmpty()
                      && (claim.refuted || nowNanos - claim.sinceNanos >= CLAIM_NANOS);
              if (wrong) {
                out.note(
                    new Note.GivenBack(
                        each.getKey(),
                        claim.ips.firstKey().text(),
                        claim.ips.size(),
                        Instants.millisBetween(claim.sinceNanos, nowNanos),
                        mistakes.add(each.getKey(), nowNanos) / 1_000_000));
              }
              if (wrong || claim.ips.isEmpty()) {
                failovers.earlyClaimEnded(each.getKey());
              }
              return wrong || claim.ips.isEmpty();
            });
  }

  /**
   * Finds the successions again, a moment after a change or when a claim needs them. Returns
   * whether it did.
   */
  private boolean review(
      ShortTimers pace,
      Assignment elected,
      ElectionInputs inputs,
      boolean claimEnded,
      long nowNanos,
      StepEffects out) {
    var now =
        new Input(
            elected.election(),
            members.revision(),
            nodes.hosts(),
            ownership.table().standings(),
            step.hasLease() && inputs.quorum().hasQuorum() && !inputs.draining());
    if (mistakes.expire(nowNanos) || claimEnded) {
      reviewed = null;
    }
    if (now.equals(reviewed)) {
      reviewNanos = Instants.NEVER;
      return false;
    }
    reviewNanos = Instants.earlier(reviewNanos, nowNanos + REVIEW_NANOS);
    boolean due = Instants.hasCome(reviewNanos, nowNanos) || isAnyClaimDue(nowNanos);
    if (due) {
      reviewNanos = Instants.NEVER;
      reviewed = now;
      successions = now.able ? ownership.successions(isEligible) : Map.of();
      List<String> owners =
          successions.entrySet().stream()
              .filter(it -> !mistakes.isPaused(it.getKey()))
              .sorted(Comparator.comparingInt(it -> -it.getValue().size()))
              .map(Map.Entry::getKey)
              .toList();
      watches.follow(owners, claims.keySet(), pace, out);
    }
    return due;
  }

  private boolean beginClaims(long nowNanos) {
    int before = claims.size();
    for (OwnerWatch watch : watches.all()) {
      String owner = watch.host.node();
      SortedMap<ServiceIp, ServicePlan> ips = successions.get(owner);
      if (ips != null && isClaimDue(watch, nowNanos)) {
        claims.put(owner, new Claim(ips, nowNanos));
        failovers.claimedEarly(owner, ips.keySet(), watch.lastHeardNanos(nowNanos), nowNanos);
      }
    }
    return claims.size() > before;
  }

  /**
   * Returns true once after a peer has given this node's IPs back, when they are to be announced.
   * The peer may have accepted connections meanwhile, so the rules that lead there come first.
   */
  public boolean pollGivenBack(boolean rulesPending, long nowNanos) {
    boolean due =
        announceByNanos != Instants.NEVER
            && (!rulesPending || Instants.hasCome(announceByNanos, nowNanos));
    announceByNanos = due ? Instants.NEVER : announceByNanos;
    return due;
  }

  @Override
  public boolean isSteady(long nowNanos) {
    return announceByNanos == Instants.NEVER;
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.EARLY_CLAIMS, timers == null ? null : mistakes.field());
  }

  @Override
  public List<Problem> problems() {
    return timers == null ? List.of() : mistakes.problems();
  }

  @Override
  public long deadlineNanos() {
    long next = Instants.earlier(reviewNanos, announceByNanos);
    next = Instants.earlier(next, opinions.deadlineNanos());
    for (Claim claim : claims.values()) {
      next = Instants.earlier(next, claim.sinceNanos + CLAIM_NANOS);
    }
    return Instants.earlier(next, mistakes.deadlineNanos());
  }
}
