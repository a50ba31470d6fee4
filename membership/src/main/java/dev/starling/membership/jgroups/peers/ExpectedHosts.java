package dev.starling.membership.jgroups.peers;

import dev.starling.membership.MemberId;
import dev.starling.membership.Peer;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jgroups.PhysicalAddress;

/**
 * The expected speakers, replaced as a whole. The last non-empty list stays in use for discovery,
 * because an empty list usually means that its source has failed.
 */
public final class ExpectedHosts {
  /** The largest supported number of peers. A longer list is refused. */
  public static final int PEERS_MAX = 1024;

  private final long self;
  private volatile Table table = new Table(List.of(), Map.of(), Map.of(), Map.of());

  private volatile boolean expectsNone;

  /** An expected host; {@code node} is the hash of its name. */
  public record Host(long node, String name, PhysicalAddress address) {}

  /** {@code sinceNanos} has the time since which each node has been listed without interruption. */
  private record Table(
      List<Host> list,
      Map<Long, Host> byNode,
      Map<PhysicalAddress, Host> byAddress,
      Map<Long, Long> sinceNanos) {}

  public ExpectedHosts(long self) {
    this.self = self;
  }

  /** Replaces the list; this speaker itself and unresolved addresses are left out. */
  public void expect(Collection<Peer> peers, long nowNanos) {
    if (peers.size() > PEERS_MAX) {
      throw new IllegalArgumentException("more than " + PEERS_MAX + " peers");
    }
    Map<Long, Host> byNode = new LinkedHashMap<>();
    for (Peer peer : peers) {
      long node = MemberId.hash(peer.node());
      if (node != self && !peer.address().isUnresolved()) {
        byNode.put(node, new Host(node, peer.node(), JGroupsAddresses.physical(peer.address())));
      }
    }
    expectsNone = byNode.isEmpty();
    if (expectsNone) {
      return;
    }
    Map<PhysicalAddress, Host> byAddress = new HashMap<>();
    byNode.values().forEach(host -> byAddress.put(host.address(), host));
    Map<Long, Long> sinceNanos = new HashMap<>();
    for (long node : byNode.keySet()) {
      sinceNanos.put(node, table.sinceNanos().getOrDefault(node, nowNanos));
    }
    table =
        new Table(
            List.copyOf(byNode.values()),
            Collections.unmodifiableMap(byNode),
            Collections.unmodifiableMap(byAddress),
            Collections.unmodifiableMap(sinceNanos));
  }

  /** The hosts of the last non-empty list. */
  public List<Host> list() {
    return table.list();
  }

  /** Like {@link #list}, but empty if the latest list was. */
  public List<Host> expected() {
    return expectsNone ? List.of() : list();
  }

  /** The host with this {@link MemberId#node}. */
  public Optional<Host> of(long node) {
    return Optional.ofNullable(table.byNode().get(node));
  }

  /** Since when the host has been expected; {@code nowNanos} if it is not. */
  public long sinceNanos(long node, long nowNanos) {
    return table.sinceNanos().getOrDefault(node, nowNanos);
  }

  /** Whether the list has {@code node}, or it is this speaker's own. */
  public boolean isKnown(long node) {
    return node == self || table.byNode().containsKey(node);
  }

  /** The host that listens at {@code address}. */
  public Optional<Host> at(PhysicalAddress address) {
    return Optional.ofNullable(table.byAddress().get(address));
  }
}
