package dev.starling.core.cluster;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.core.Plan;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.core.step.links.Uplinks;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides whether a speaker that is alone has lost its peers, or is itself cut off.
 *
 * <p>In a pair, n2 stops hearing n1. Either n1 has died, and n2 must take its IPs, or n2's own
 * switch port has failed, and n1 serves on. Heartbeats cannot tell the two apart. If n2 always
 * claimed, it would run {@code onClaim} beside a healthy owner, and fight over the IPs when its
 * port returns. If it never claimed, a pair would have no failover. So n2 may claim ({@link
 * #mayClaimAlone}) only after two tests:
 *
 * <ol>
 *   <li>A <i>witness</i> answers: a host outside the group, usually the router ({@link
 *       WitnessMonitor}). If it is silent, another neighbour's reply allows provisional claims
 *       ({@link NeighbourMonitor}).
 *   <li>n2 has sent a <i>hello</i> to the missing members, and has waited a round of probes for a
 *       reply. A member that was evicted by mistake answers in that time.
 * </ol>
 *
 * <p>Two rules keep these tests from costing an outage. A survivor keeps the IPs that it already
 * had while the tests run ({@link #keepsOwnIps}). And after a peer's drain, its last message
 * replaces the witness ({@link #peersDrained}).
 *
 * <p>Times are those of the {@code ListeningClock}, which leaves out the time in which the loop was
 * too busy to read a reply. See {@code IsolationDetectorTest}, {@code SurvivorSimTest}, {@code
 * LoneSpeakerSimTest} and {@code LateStandbySimTest}.
 */
public final class IsolationDetector {
  /** How long a speaker of a pair probes its witness after it has suspected its peer. */
  private static final long EARLY_PROBE_NANOS = 1_000_000_000L;

  /**
   * How long no witness may answer before this speaker counts as cut off. It outlasts one lost
   * probe or a slow router.
   */
  private static final long CUT_OFF_NANOS = WitnessMonitor.PROBE_INTERVAL_NANOS * 3 / 2;

  /** Why the speaker that a view leaves alone may keep its IPs. */
  private enum Survival {
    NONE,
    /** It still had its lease, so no peer has claimed them. */
    LEASED,
    /** The hosts of its peers are silent, so a probe would find no other owner. */
    HOSTS_SILENT
  }

  /**
   * How long a lone speaker delays its claims once its witness answers. It sends a hello to all
   * missing members, and one that was evicted by mistake replies within this time.
   */
  private static final long HELLO_WAIT_NANOS = 3 * Delays.PROBE_GAP_NANOS;

  private Survival survival = Survival.NONE;
  private final WitnessMonitor witness = new WitnessMonitor();
  private final NeighbourMonitor neighbours = new NeighbourMonitor();
  private long suspicionUntilNanos = NEVER;
  private long helloEndsNanos = NEVER;
  private boolean helloWaitIsOver;

  /** Whether the leavers have drained or restart, so that no reply to the hello is awaited. */
  private boolean peersLeftOrderly;

  private boolean hasUnverifiedLinks;
  private final SortedSet<String> unverified = new TreeSet<>();

  /** Whether the next {@link #update} is to fill {@link #provenByLeave}. */
  private boolean leaveHeard;

  private boolean lacksWitness;

  /** Since when the speaker has needed a witness and had none; NEVER otherwise. */
  private long unansweredNanos = NEVER;

  private boolean cutOff;

  /**
   * The links that a departing peer's last message has shown to work, in their state at that time.
   * Cleared when a witness answers.
   */
  private final SortedMap<String, LinkState> provenByLeave = new TreeMap<>();

  /**
   * The state of the group, and whether this speaker has a valid lease.
   *
   * @param peerLeaving whether a peer drains or restarts
   */
  public record GroupState(boolean alone, boolean pair, boolean peerLeaving, boolean leased) {}

  public void plan(Plan plan, LinkPolicy policy) {
    neighbours.plan(plan, policy);
  }

  /** Records the reply to any probe of a link. */
  public void neighbourAnswered(Event.ProbeAnswered reply) {
    neighbours.answered(reply);
  }

  /** Records that the speaker of an expected node was heard outside the view. */
  public void peerHeard(long nowNanos) {
    neighbours.peerHeard(nowNanos);
  }

  /** Returns what other neighbours allow. No other answer of this class counts their replies. */
  public WeakEvidence weakEvidence() {
    return neighbours.evidence();
  }

  /** Records that a peer is suspected. */
  public void suspected(long nowNanos) {
    suspicionUntilNanos = nowNanos + EARLY_PROBE_NANOS;
  }

  /**
   * Discards the witness's replies from before a peer fell silent, also those that are still
   * unread. They do not show which of the two is cut off. If n2's port has died, a reply from just
   * before that would let n2 take n1 for dead.
   */
  public void discardRepliesUntil(long nanos, long nowNanos) {
    witness.discardUntil(nanos, nowNanos);
  }

  /**
   * Records a new view. It is {@code orderly} if each member that left has drained or is
   * restarting.
   */
  public void viewInstalled(boolean orderly) {
    peersLeftOrderly = orderly;
    leaveHeard = false;
    provenByLeave.clear();
    helloEndsNanos = NEVER;
    helloWaitIsOver = false;
    survival = Survival.NONE;
  }

  /** Records that the view has dropped the last peers, and what is known against their claims. */
  public void peersLost(boolean leased, boolean hostsSilent) {
    survival = leased ? Survival.LEASED : hostsSilent ? Survival.HOSTS_SILENT : Survival.NONE;
  }

  /** Whether this speaker may claim nothing yet, but keeps the IPs that it had beside its peers. */
  public boolean keepsOwnIps() {
    return survival != Survival.NONE;
  }

  /**
   * Records that peers have left after a drain, while this speaker has its lease. Unless a peer was
   * just suspected, their last message shows that the links work, so this speaker may claim IPs
   * without a reply from its witness.
   */
  public void peersDrained(long nowNanos) {
    leaveHeard = suspicionUntilNanos == NEVER || Instants.hasCome(suspicionUntilNanos, nowNanos);
  }

  public void witnessHeard(long arrivedNanos) {
    witness.heard(arrivedNanos);
  }

  /** Records that the loop is so far behind that a witness's reply may be dropped or unread. */
  public void fellBehind() {
    witness.fellBehind();
  }

  /** Whether this speaker has peers and its lease, and no recent doubt about either. */
  public boolean isIdle() {
    return !witness.isProbing() && !cutOff && weakEvidence().phase() == WeakEvidence.Phase.NONE;
  }

  public boolean witnessAnswers() {
    return witness.answers();
  }

  /** Whether the witness is silent and only another neighbour's reply lets this speaker claim. */
  public boolean lacksWitness() {
    return lacksWitness;
  }

  /**
   * Returns the links on which this speaker must be silent, while it may claim on others. Suppose
   * that n2 loses eth0, whose witness falls silent, and still has eth1, which has no witness. n1
   * may serve on eth0, so n2 claims on eth1 only.
   */
  public SortedSet<String> unverifiedLinks() {
    return unverified;
  }

  /** Whether this speaker is alone, and some but not all of its links are known to work. */
  public boolean hasUnverifiedLinks() {
    return hasUnverifiedLinks;
  }

  /** Whether this speaker reaches neither enough observers nor any other neighbour. */
  public boolean isCutOff() {
    return cutOff;
  }

  /**
   * Whether a speaker that is alone may claim IPs: one of its links counts as working, and the
   * missing members have had time to answer its hello, in case they were evicted by mistake.
   */
  public boolean mayClaimAlone() {
    return witness.answers() && helloWaitIsOver;
  }

  /** Whether this speaker has sent its hello to the missing members, and still waits for them. */
  public boolean awaitsHelloReplies() {
    return helloEndsNanos != NEVER && !helloWaitIsOver;
  }

  /**
   * Judges the links, and returns the probes of the witnesses and the hello to missing members.
   *
   * @param answered tests whether another neighbour's reply proves a link, such as a peer's host
   */
  public List<Effect> update(
      GroupState group, Uplinks uplinks, Predicate<String> answered, long nowNanos) {
    Collection<LinkState> links = uplinks.links();
    if (Instants.hasCome(suspicionUntilNanos, nowNanos)) {
      suspicionUntilNanos = NEVER;
    }
    // A speaker of a pair probes its witness as soon as its peer is suspected or leaving. If it
    // began only when alone, the wait for the reply would delay its claims.
    boolean probesEarly = group.pair() && (suspicionUntilNanos != NEVER || group.peerLeaving());
    boolean needed = group.alone() || probesEarly || !group.leased();
    List<Effect> effects = new ArrayList<>();
    if (leaveHeard && group.alone()) {
      links.forEach(link -> provenByLeave.put(link.name(), link));
    }
    leaveHeard = false;
    if (witness.isFresh(nowNanos)) {
      provenByLeave.clear();
    }
    Predicate<LinkState> proven = link -> answered.test(link.name()) || isProvenByLeave(link);
    List<String> probed = witness.update(needed, uplinks, proven, nowNanos);
    probed.forEach(link -> effects.add(OwnLinks.askSettingsWitnesses(link)));
    updateCutOff((group.alone() || !group.leased()) && !witness.answers(), nowNanos);
    // A lost carrier needs no wait for a reply.
    cutOff |= group.alone() && uplinks.areAllDown();
    hasUnverifiedLinks = group.alone() && witness.verdict() == WitnessMonitor.Verdict.UNWITNESSED;
    lacksWitness =
        group.alone()
            && witness.isSilent(nowNanos)
            && links.stream()
                .anyMatch(
                    link -> link.witness() && answered.test(link.name()) && !isProvenByLeave(link));
    if (!group.alone() || !witness.answers()) {
      helloEndsNanos = NEVER;
    } else if (helloEndsNanos == NEVER) {
      helloEndsNanos = peersLeftOrderly ? nowNanos : nowNanos + HELLO_WAIT_NANOS;
      effects.add(new Effect.Hail());
    }
    helloWaitIsOver = Instants.hasCome(helloEndsNanos, nowNanos);
    boolean awaitsWitness =
        survival == Survival.LEASED
            && !witness.answers()
            && !witness.isOverdue(nowNanos)
            && !cutOff;
    survival = awaitsHelloReplies() || awaitsWitness ? survival : Survival.NONE;
    // The neighbours' evidence bridges the wait for the hello's replies.
    if (!awaitsHelloReplies()) {
      boolean doubts = (group.alone() || !group.leased()) && witness.isOverdue(nowNanos);
      var doubtful =
          links.stream().filter(link -> doubts && link.usable() && link.witness()).toList();
      effects.addAll(neighbours.search(doubtful, probed, nowNanos));
      neighbours.judge(
          group.alone(), link -> !witness.isFresh(nowNanos) && !proven.test(link), nowNanos);
    }
    updateUnverified(links, proven);
    return effects;
  }

  /* Unlike a witness's reply, a neighbour's counts only for its own link. */
  private void updateUnverified(Collection<LinkState> links, Predicate<LinkState> proven) {
    SortedSet<String> reached = weakEvidence().links();
    unverified.clear();
    if (hasUnverifiedLinks || !reached.isEmpty()) {
      links.stream()
          .filter(link -> link.witness() && !proven.test(link) && !reached.contains(link.name()))
          .forEach(link -> unverified.add(link.name()));
    }
  }

  private void updateCutOff(boolean unanswered, long nowNanos) {
    // The step that ends the witness's silence still reports a cut-off, so no timer is needed.
    if (unanswered && unansweredNanos == NEVER) {
      // If this lone speaker could claim until now, the witness's last reply has just expired. The
      // silence is then long enough already, so backdate its start.
      unansweredNanos = helloWaitIsOver ? nowNanos - CUT_OFF_NANOS : nowNanos;
    }
    cutOff = unansweredNanos != NEVER && nowNanos - unansweredNanos >= CUT_OFF_NANOS;
    unansweredNanos = unanswered ? unansweredNanos : NEVER;
  }

  private boolean isProvenByLeave(LinkState link) {
    LinkState atLeave = provenByLeave.get(link.name());
    return atLeave != null && atLeave.usable() && !link.isOtherWireThan(atLeave);
  }

  public long deadlineNanos() {
    return Instants.earlier(helloWaitIsOver ? NEVER : helloEndsNanos, witness.deadlineNanos());
  }
}
