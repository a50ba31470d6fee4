package dev.starling.core;

import dev.starling.core.health.Mandate;
import dev.starling.core.ownership.ledger.Reservation;
import dev.starling.core.pipeline.Inspector;
import dev.starling.core.pipeline.Pipeline;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Observers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which service IPs this speaker answers for, and what it sends to its peers, the segment
 * and the log. An event goes in, and effects come out. It reads no clock and does no I/O. Not
 * thread-safe.
 */
public final class Speaker {
  /**
   * How long a speaker waits for others.
   *
   * @param settleNanos at the start, if it hears no peer
   * @param leaseNanos the longest time that a lease outlasts its speaker's last heartbeat
   */
  public record Patience(long settleNanos, long leaseNanos) {}

  private final Pipeline pipeline;
  private final Inspector inspector;

  /**
   * Creates a speaker without a plan and a view.
   *
   * @param self its identity in the group
   * @param node its node's name
   * @param seed for the jitter of announcements
   */
  public Speaker(MemberId self, String node, Patience patience, long seed, long nowNanos) {
    this(self, node, patience, new Observers(Integer.MAX_VALUE), seed, nowNanos);
  }

  /** The same for a group whose members need not all observe one another. */
  public Speaker(
      MemberId self,
      String node,
      Patience patience,
      Observers observers,
      long seed,
      long nowNanos) {
    pipeline =
        new Pipeline(
            self, node, patience.settleNanos(), patience.leaseNanos(), observers, seed, nowNanos);
    inspector = pipeline.inspector();
  }

  /**
   * Takes an event, and returns the effects in the order in which they must be executed.
   *
   * @param arrivedNanos since when the event has waited, in a capture or a queue
   */
  public List<Effect> step(Event event, long arrivedNanos, long nowNanos) {
    return pipeline.step(event, arrivedNanos, nowNanos);
  }

  /**
   * Whether the next step is a short one, unless it changes a fact. After a change the speaker
   * needs one more full step to become steady, which an idle caller may give it by {@link
   * Event.TimePassed}.
   */
  public boolean isSteady() {
    return pipeline.isSteady();
  }

  /**
   * Returns how many steps have been full ones. The owners, the mandate, the diagnosis and the like
   * change only with this number.
   */
  public long fullSteps() {
    return pipeline.fullSteps();
  }

  /**
   * Runs the stages that a short step leaves out. The simulations check that this has no effect.
   */
  public List<Effect> runStages(long nowNanos) {
    return pipeline.runStages(nowNanos);
  }

  /**
   * Keeps {@code event} for a later step if it is a report about a peer, and this speaker is late
   * in a large view. Returns false if the event needs a step now.
   */
  public boolean defer(Event event, long arrivedNanos, long nowNanos) {
    return pipeline.defer(event, arrivedNanos, nowNanos);
  }

  /** Reports how long the last steps and their effects took. No reply was read in that time. */
  public void worked(long nanos) {
    pipeline.worked(nanos);
  }

  /** Reports that events wait long or are dropped, so that the open probes prove nothing. */
  public void fellBehind() {
    pipeline.fellBehind();
  }

  /** When to step with {@link Event.TimePassed} at the latest; {@link Long#MAX_VALUE} for never. */
  public long nextDeadlineNanos() {
    return pipeline.deadlineNanos();
  }

  /** Whether this speaker has settled, which is what a readiness probe tests. */
  public boolean isSettled() {
    return inspector.isSettled();
  }

  /**
   * Returns the state if it keeps the speaker from answering and should end by itself. Returns null
   * otherwise, and while the speaker has no plan or no view, or another has taken its name.
   */
  public @Nullable SpeakerState transientState() {
    return inspector.transientState();
  }

  /** Whether commands may follow {@link #owners}. A slow first check delays no release. */
  public boolean knowsOwners() {
    return inspector.knowsOwners();
  }

  /** Returns the IPs whose commands wait for a drain, also for one that a start may inherit. */
  public Set<ServiceIp> draining() {
    return inspector.draining();
  }

  /** Returns the IPs of this node that a member has announced during a start or a lost lease. */
  public Set<ServiceIp> takenOver() {
    return inspector.takenOver();
  }

  /** Returns the orders for the primaries, and what other commands must know of the group. */
  public Mandate mandate() {
    return inspector.mandate();
  }

  /** Returns the IPs that this node has won and leaves free, each with its reason. */
  public Map<ServiceIp, Reservation> reserved() {
    return inspector.reserved();
  }

  /** Returns the owners: the same object until they change, and null before the first election. */
  public @Nullable Owners owners() {
    return inspector.owners();
  }

  /** Captures the present state. Any thread may call the result, which does the costly part. */
  public Supplier<SpeakerStatus> status(long leaseUntilNanos, long nowNanos) {
    return inspector.status(leaseUntilNanos, nowNanos);
  }

  /** Like {@link #status}, with the inputs of the election. */
  public Supplier<ElectionSnapshot> snapshot(long leaseUntilNanos, long nowNanos) {
    return inspector.snapshot(leaseUntilNanos, nowNanos);
  }

  /** Returns the problems that the parts have found, and the state of graces and connections. */
  public Diagnosis diagnosis() {
    return inspector.diagnosis();
  }

  /** Returns the nodes whose member is not known to speak the protocol of this build. */
  public List<String> outdatedNodes() {
    return inspector.outdatedNodes();
  }
}
