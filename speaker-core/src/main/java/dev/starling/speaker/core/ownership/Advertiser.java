package dev.starling.speaker.core.ownership;

import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.Silence;
import dev.starling.speaker.core.StepEffects;
import dev.starling.speaker.core.cluster.QuorumStatus;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes service IPs reachable by one method, such as ARP and NDP. Implementations are pure. In each
 * step the speaker calls {@link #handle} and {@link #prepare}, then {@link #admits} during an
 * election, and then {@link #reconcile}.
 */
public interface Advertiser {
  /**
   * The state of this speaker before an election.
   *
   * @param self what the election knows of this node; null if a newer speaker has replaced this one
   * @param usableLinks the link names that are in effect in this speaker's description
   * @param draining whether this speaker is handing its IPs over
   * @param hailing whether this speaker is alone and waits for replies to its last hello
   * @param lacksWitness whether this speaker is alone and may claim although its witness is silent
   */
  record Conditions(
      @Nullable NodeFacts self,
      SortedSet<String> usableLinks,
      QuorumStatus quorum,
      boolean draining,
      boolean hailing,
      boolean lacksWitness) {}

  /**
   * An immutable snapshot for the status, which any thread may read.
   *
   * @param advertised tests whether an IP is advertised while the lease is held
   * @param silences why the advertiser does not admit an IP
   */
  record Status(Predicate<ServiceIp> advertised, SortedMap<ServiceIp, Silence> silences) {}

  /** Handles an event. The speaker passes every event, after it has handled it itself. */
  void handle(Event event, long nowNanos, StepEffects out);

  /** Updates the state that {@link #admits} depends on. */
  void prepare(Conditions conditions, long nowNanos);

  /** Returns a counter that grows whenever the election must run again for this advertiser. */
  long revision();

  /** Whether this node may hold an IP that it has won. Asked for each such IP in every election. */
  boolean admits(ClaimRequest request, long nowNanos);

  /**
   * An IP whose owner loses an election.
   *
   * @param winner null if there is no candidate
   * @param mayAnswer false while the quorum rules or a lease of the previous owner forbid answers
   */
  record HoldRequest(
      OwnerTable.Wanted wanted,
      String previous,
      @Nullable String winner,
      SortedMap<String, NodeFacts> facts,
      boolean mayAnswer) {}

  /** Whether the IP stays with its previous owner all the same. Asked before {@link #admits}. */
  default boolean holds(HoldRequest request) {
    return false;
  }

  /** Called before {@link #reconcile}: whether this node, and whether any, has a stale plan. */
  default void staleNodesChanged(boolean self, boolean any) {}

  /** Emits the effects that bring the advertisements in line with the assignment. */
  void reconcile(Assignment assignment, long nowNanos, StepEffects out);

  Status status();

  /** Returns when the advertiser needs a step without an event, or {@code Instants.NEVER}. */
  long deadlineNanos();
}
