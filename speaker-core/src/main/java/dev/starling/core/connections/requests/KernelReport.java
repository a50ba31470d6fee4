package dev.starling.core.connections.requests;

import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What the edges that keep connections tell the core, inside an {@code Event.KernelReported}. The
 * core is a pure function and cannot look at the kernel, so this is its only way to learn that a
 * rule applies, that a connection has closed, or that a host answers. Most are replies to a {@link
 * KernelRequest}. The collections must not be modified.
 */
public sealed interface KernelReport {
  /**
   * What this host can do; reported once the settings ask for it, and on each change.
   *
   * @param cards the host's own addresses on each link where clients' packets may arrive
   */
  public record Support(
      boolean forwards, boolean resets, SortedMap<String, List<LinkAddress>> cards)
      implements KernelReport {
    public static final Support NONE =
        new Support(/* forwards= */ false, /* resets= */ false, Collections.emptySortedMap());
  }

  /** The kernel has taken or refused the {@link KernelRequest.Forward} with this number. */
  public record Applied(long number) implements KernelReport {}

  /** The open connections of each counted IP, also where there is none. */
  public record Counted(Map<ServiceIp, Integer> connections) implements KernelReport {}

  /** The kernel has the rules that forward the path probes with this token; 0 for no rules. */
  public record ProbeRules(long token) implements KernelReport {}

  /**
   * The outcome of the {@link KernelRequest.TestPaths} with this number.
   *
   * @param reaches lacks the probes that were not sent
   * @param connections the sum for the counted IPs; null if it is unknown
   */
  public record PathsTested(
      long number, Map<PathProbe, PathProbe.Reach> reaches, @Nullable Integer connections)
      implements KernelReport {}

  /** A tool prepares a move, and waits for a new {@code PathStatus.Check}. */
  public record CheckWanted() implements KernelReport {}

  /**
   * The {@link ActiveActive} IPs for which the kernel still has an earlier speaker's ring, for at
   * least {@link #LIFETIME}; reported before the first {@link Support}.
   */
  public record Inherited(Set<ServiceIp> ips) implements KernelReport {
    public static final Duration LIFETIME = Duration.ofSeconds(20);
  }

  /** What the host's previous speaker stored; reported before the first plan. */
  public record Recalled(RingMemory memory) implements KernelReport {}

  /** A report that an optional feature defines in its own package. */
  public non-sealed interface OfFeature extends KernelReport {}
}
