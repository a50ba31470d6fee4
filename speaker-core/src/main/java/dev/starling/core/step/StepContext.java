package dev.starling.core.step;

import dev.starling.core.Event;
import dev.starling.core.Plan;
import dev.starling.core.step.hosts.HostEvidence;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.ListeningClock;
import java.util.Collection;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The facts of a step that several parts need. It records each event before any part does, so all
 * parts see the same facts throughout the step.
 */
public final class StepContext {
  /** How long a new view may lack descriptions before the speaker elects without them. */
  private static final long DESCRIPTIONS_NANOS = 500_000_000L;

  private final String node;
  private final long leaseNanos;
  private final ListeningClock listening = new ListeningClock();
  private final CrashHints crashHints = new CrashHints(listening);
  private final OwnLinks ownLinks = new OwnLinks();
  private final HostEvidence hosts = new HostEvidence();
  private Feedback feedback = Feedback.NONE;
  private @Nullable Plan plan;
  private @Nullable ViewChange viewChange;
  private long descriptionsDueNanos;
  private long arrivedNanos;
  private boolean viewIsNew;
  private boolean hasLease = true;
  private boolean hasRegainedLease;
  private long leaseLostNanos;
  private long restartGraceNanos;
  private long stallGraceNanos;

  public StepContext(String node, long leaseNanos) {
    this.node = node;
    this.leaseNanos = leaseNanos;
  }

  /** Sets when the event of the next step arrived. */
  public void arrived(long nanos) {
    arrivedNanos = nanos;
  }

  /**
   * Returns when the event of this step arrived. A frame proves a link only at that time. A wait
   * that a frame begins runs from the step instead, so that a late loop shortens none.
   */
  public long arrivedNanos() {
    return arrivedNanos;
  }

  /** Returns {@link #arrivedNanos} on the listening clock. */
  public long listeningAtArrival(long nowNanos) {
    return listening.atEarlier(arrivedNanos, nowNanos);
  }

  /** Names the events that change a shared fact. A new view also needs {@link #viewChanged}. */
  public void subscribe(Subscriptions on) {
    crashHints.subscribe(on);
    // After a pause, heartbeats from before a crash may still wait in the socket.
    on.change(
        Event.SignOfLife.class,
        (it, _, _) -> {
          if (hasLease) {
            crashHints.refute(it.member());
          }
        });
    subscribeToLinks(on);
    on.report(
        Event.HostsProbed.class,
        (it, _, _) -> {
          hosts.observed(it);
          return false;
        });
    on.change(Event.PlanChanged.class, (it, _, _) -> replacePlan(it.plan()));
    on.change(Event.LeaseChanged.class, (it, _, _) -> leaseChanged(it.held()));
    on.change(Event.RestartConfigured.class, (it, _, _) -> restartGraceNanos = it.graceNanos());
    on.change(Event.StallConfigured.class, (it, _, _) -> stallGraceNanos = it.graceNanos());
  }

  /** A witness's reply changes no fact by itself. The part that waits for it subscribes too. */
  private void subscribeToLinks(Subscriptions on) {
    on.change(Event.LinkAddressed.class, (it, _, _) -> ownLinks.addressed(it));
    on.change(
        Event.LinkSeen.class,
        (it, _, _) -> {
          // A link that a service names may return without new addresses.
          if (!it.link().present() && (plan == null || !plan.links().contains(it.link().name()))) {
            ownLinks.removed(it.link().name());
          }
        });
    on.report(
        Event.ProbeAnswered.class,
        (it, now, _) -> {
          ownLinks.answered(it, new OwnLinks.Reply(arrivedNanos, listeningAtArrival(now)));
          return false;
        });
    on.report(
        Event.WitnessHeard.class,
        (it, now, _) -> {
          ownLinks.heard(it.link(), new OwnLinks.Reply(arrivedNanos, listeningAtArrival(now)));
          return false;
        });
  }

  private void leaseChanged(boolean held) {
    hasRegainedLease = held && !hasLease;
    leaseLostNanos = hasLease && !held ? arrivedNanos : leaseLostNanos;
    hasLease = held;
  }

  /* Keeps the old object if the plan is equal, which makes later comparisons cheap. */
  private void replacePlan(Plan next) {
    plan = next.equals(plan) ? plan : next;
  }

  public void viewChanged(ViewChange change) {
    // Descriptions outlast a view that only drops members, so a failover starts no new wait.
    if (viewChange == null
        || change.view().isMerge()
        || change.resettling() != ViewChange.Resettling.NONE
        || !viewChange.view().members().containsAll(change.view().members())) {
      descriptionsDueNanos = change.nanos() + DESCRIPTIONS_NANOS;
    }
    viewChange = change;
    viewIsNew = true;
  }

  public void feedBack(Feedback next) {
    feedback = next;
  }

  /** Returns what the later parts of a step tell the earlier ones. */
  public Feedback feedback() {
    return feedback;
  }

  /** Ends a step that has run all stages. */
  public void finish() {
    viewIsNew = false;
  }

  /** Returns the name of this speaker's node. */
  public String node() {
    return node;
  }

  /** Returns the failure timeout: the longest time that a lease outlasts its last heartbeat. */
  public long leaseNanos() {
    return leaseNanos;
  }

  public ListeningClock listening() {
    return listening;
  }

  public OwnLinks ownLinks() {
    return ownLinks;
  }

  public HostEvidence hosts() {
    return hosts;
  }

  public CrashHints crashHints() {
    return crashHints;
  }

  /** Returns null before the first plan. */
  public @Nullable Plan plan() {
    return plan;
  }

  /** Returns the nodes of the plan; none before the first. */
  public SortedSet<String> expected() {
    return plan == null ? Collections.emptySortedSet() : plan.expected();
  }

  /** Returns how the current view came about. There must be a view. */
  public ViewChange viewChange() {
    return Objects.requireNonNull(viewChange, "no view is installed");
  }

  /** Returns when the current view was installed; 0 before the first. */
  public long viewNanos() {
    return viewChange == null ? 0 : viewChange.nanos();
  }

  /** Whether no election has run in the current view yet. */
  public boolean isViewNew() {
    return viewIsNew;
  }

  /** Returns when the wait for the members' descriptions in the current view ends. */
  public long descriptionsDueNanos() {
    return descriptionsDueNanos;
  }

  /** Whether {@link #descriptionsDueNanos} has passed. */
  public boolean isViewOld(long nowNanos) {
    return nowNanos - descriptionsDueNanos() >= 0;
  }

  /** Whether this speaker may answer. A speaker starts with a lease. */
  public boolean hasLease() {
    return hasLease;
  }

  /** Returns when the lease last ended, which a paused speaker notices only later. */
  public long leaseLostNanos() {
    return leaseLostNanos;
  }

  /** Whether the last {@link Event.LeaseChanged} has restored a lost lease. */
  public boolean hasRegainedLease() {
    return hasRegainedLease;
  }

  /**
   * Whether the lapse of the lease that has just ended can have moved no IP.
   *
   * <p>Suppose that n1's speaker is late for 0.3 s on a busy host. Its peers claim its IPs only in
   * a view without it, and after that view only a merge or another view gives n1 its lease back. So
   * if n1 is still in the view in which it lost the lease, and that view has all nodes, its clients
   * still send to it. After a long lapse they may have given up, and need an announcement.
   *
   * @param nodes the nodes of the current view
   */
  public boolean wasLapseHarmless(Collection<String> nodes, long nowNanos) {
    return nowNanos - leaseLostNanos < Delays.SHORT_LAPSE_NANOS
        && leaseLostNanos - viewNanos() > 0
        && nodes.containsAll(expected());
  }

  /** Returns the setting {@code restartGrace}; 0 is off. */
  public long restartGraceNanos() {
    return restartGraceNanos;
  }

  /** Returns the setting {@code detection.stallGrace}; 0 is off. */
  public long stallGraceNanos() {
    return stallGraceNanos;
  }
}
