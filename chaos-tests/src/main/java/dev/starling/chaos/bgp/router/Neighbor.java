package dev.starling.chaos.bgp.router;

import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A node as the router's configuration names it. The session carries the family of the address.
 *
 * @param address the node's address; a link-local one ends with {@code %} and the router's card
 * @param as the node's AS; the router's own makes the session internal
 */
public record Neighbor(String address, long as, @Nullable String password, Set<Option> options) {
  /** What a session has beyond the defaults. */
  public enum Option {
    BFD,
    GRACEFUL_RESTART,
    MULTIHOP,
    /** Both families over this one session. */
    DUAL_STACK,
    /** The router connects to the node. By default it waits, because a node does not listen. */
    ACTIVE
  }

  /** Copies the set. */
  public Neighbor {
    options = Set.copyOf(options);
  }

  /** Returns a neighbor without password and options. */
  public static Neighbor of(String address, long as) {
    return new Neighbor(address, as, null, Set.of());
  }

  /** Returns a copy with one more option. */
  public Neighbor with(Option option) {
    Set<Option> more = EnumSet.of(option);
    more.addAll(options);
    return new Neighbor(address, as, password, more);
  }

  /** Returns a copy with a TCP MD5 password. */
  public Neighbor withPassword(String secret) {
    return new Neighbor(address, as, secret, options);
  }

  boolean has(Option option) {
    return options.contains(option);
  }

  boolean carries(String family) {
    return has(Option.DUAL_STACK) || RouterSetup.familyOf(address).equals(family);
  }
}
