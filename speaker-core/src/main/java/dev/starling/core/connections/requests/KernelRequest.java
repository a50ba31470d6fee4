package dev.starling.core.connections.requests;

import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.Map;
import java.util.Set;

/**
 * What the core asks of the edges that keep connections, inside an {@code Effect.AskKernel}. The
 * core is a pure function, so it only describes the rules, probes and resets that it wants. The
 * daemon's threads carry them out, or a simulation does, and answer with a {@link KernelReport}.
 * The collections must not be modified.
 */
public sealed interface KernelRequest {
  /**
   * Replace all forwarding rules, then report {@link KernelReport.Applied}. The core repeats the
   * request each second while there are rules. The rules of an earlier speaker stay until the first
   * request.
   */
  public record Forward(long number, Map<Hop, Set<ServiceIp>> rules, int lifetimeSeconds)
      implements KernelRequest {}

  /**
   * Keep counting these IPs' connections. Replaces the last request.
   *
   * @param failing the counted IPs whose checks fail: reset the connections that their server does
   *     not read
   */
  public record Watch(Set<ServiceIp> counted, Set<ServiceIp> failing) implements KernelRequest {}

  /**
   * Send these probes and count these IPs' connections, then report {@link
   * KernelReport.PathsTested}.
   */
  public record TestPaths(long number, Set<PathProbe> probes, Set<ServiceIp> counted)
      implements KernelRequest {}

  /**
   * Whether the service probes have found that another program takes the packets before the rules.
   * The next {@link KernelReport.Support} follows that.
   */
  record Bypassed(boolean found) implements KernelRequest {}

  /** Keep sending each member the connections of these IPs. Replaces the last request. */
  public record Replicate(Map<MemberId, Set<ServiceIp>> replicas) implements KernelRequest {}

  /**
   * Reset the connections that a dead host had to these IPs, which this node serves.
   *
   * @param shared whether a router may send some clients' replies to other nodes
   */
  public record Reset(String node, Set<ServiceIp> ips, boolean shared) implements KernelRequest {}

  /** The host answers again: reset no more of its connections. */
  public record CancelReset(String node) implements KernelRequest {}

  /** This node has given the IPs up: prompt its remaining clients to send a packet. */
  public record Wake(Set<ServiceIp> ips) implements KernelRequest {}

  /** A live host has given up these IPs, which this node serves: wake its listed clients. */
  public record WakeFormer(String node, Set<ServiceIp> ips) implements KernelRequest {}

  /** Some host has given the IPs up or died: prompt the programs on this host that use them. */
  public record WakeLocal(Set<ServiceIp> ips) implements KernelRequest {}

  /** The speaker stops. Each managed address with connections stays for so many seconds. */
  public record KeepAddresses(Map<ServiceIp, Integer> seconds) implements KernelRequest {}

  /**
   * The speaker stops, and no other host's connections pass through this one. Remove the table,
   * unless conntrack needs it to follow this host's connections to the {@code drained} IPs.
   */
  public record RemoveTable(Set<ServiceIp> drained) implements KernelRequest {}

  /** Store this for the host's next speaker. Replaces the last request. */
  public record Remember(RingMemory memory) implements KernelRequest {}

  /** A request that an optional feature defines in its own package. */
  public non-sealed interface OfFeature extends KernelRequest {}
}
