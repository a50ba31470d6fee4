package dev.starling.core.connections;

import dev.starling.core.Event;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.ownership.damping.Shares;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The way in for a feature that lets several nodes take new flows of one IP.
 *
 * <p>Suppose that n1 owns an IP, and passes a third of the new flows to n2. Then n2 needs the
 * address and a place in the IP's ring, although it neither owns nor drains the IP. The divider
 * names such IPs, and {@link Connections} treats them like owned ones. So when n2 stops taking
 * flows, its open connections drain as they would after a move.
 *
 * <p>{@link Connections} calls the divider from within its own work, because the divider needs this
 * step's reports of the peers, and the ring needs this step's choice. With the default methods only
 * the owner serves an IP.
 */
public interface FlowDivider {
  /**
   * Where this node stands, just before the divider chooses.
   *
   * @param facts what the election knew of each member
   * @param announced the IPs that this node owns or has a route for
   * @param holds tests whether this node is in an IP's ring already
   * @param heldEarlier tests whether it was so under this host's previous speaker
   */
  record Position(
      SortedMap<String, NodeFacts> facts,
      Set<ServiceIp> announced,
      Predicate<KeptIp> holds,
      Predicate<KeptIp> heldEarlier) {}

  /** Takes a new plan, and those of its IPs that keep connections. */
  default void plan(Event.PlanChanged plan, Collection<KeptIp> ips) {}

  /** Takes a report of the kernel's edge, and returns whether it calls for a new choice. */
  default boolean reported(KernelReport report, long nowNanos) {
    return false;
  }

  /** Returns a value that stays equal until another part gives cause for a new choice. */
  default Object inputs() {
    return List.of();
  }

  /** Decides which IPs are {@link #served}, and returns when to decide again at the latest. */
  default long choose(Position position, long nowNanos) {
    return Instants.NEVER;
  }

  /**
   * Returns the IPs of which this node takes new flows, or is about to, whichever node owns them.
   */
  default Set<ServiceIp> served() {
    return Set.of();
  }

  /** Whether another node takes new flows of the IP. */
  default boolean isOfferedByPeer(KeptIp ip) {
    return false;
  }

  /** Tells failback damping who takes flows, because losing them counts like losing an IP. */
  default Shares shares() {
    return new Shares(Set.of(), _ -> false, () -> false);
  }

  /** Whether a starting speaker must not claim yet, because it would keep the peers' flows. */
  default boolean delaysCandidacy() {
    return false;
  }

  /** Takes this node's new report, or null, which travels together with the {@link #fields}. */
  default void describe(@Nullable HolderReport report) {}

  /** Passes each of the divider's fields of the description, with its type. */
  default void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {}

  /**
   * Asks the kernel for what is due. Runs in each full step, after the ring's own requests.
   *
   * @param claiming whether a claim waits for the kernel, and so comes first
   * @param lifetimeNanos how long the kernel's rules must outlast the speaker
   */
  default void advance(boolean claiming, long lifetimeNanos, long nowNanos, StepEffects out) {}

  /** Returns when {@link #advance} is due, or {@link Instants#NEVER}. */
  default long deadlineNanos() {
    return Instants.NEVER;
  }

  /** Returns what an operator should repair. */
  default List<Problem> problems() {
    return List.of();
  }

  /** Adds the divider's immutable record to the status. */
  default FeatureValues addStatus(FeatureValues status) {
    return status;
  }
}
