package dev.starling.core.connections.ring;

import dev.starling.core.connections.requests.KeptIp;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Lists, for the status, the other nodes that may have connections to each IP.
 *
 * <p>Suppose that n1's speaker has stopped, and n2 passes packets on to its host. n1 can report
 * nothing, so only n2's status can tell an operator that switching n1 off would break connections.
 * The peers' reports name an IP by a key, which this class turns back into the plan's IP. No rule
 * depends on the lists.
 */
public final class OtherHolders {
  /** The members that drain each IP. */
  public final Map<ServiceIp, List<String>> draining = new HashMap<>();

  /** The hosts without a speaker. */
  public final Map<ServiceIp, List<String>> absent = new HashMap<>();

  public OtherHolders(Collection<KeptIp> ips, PeerHolders peers, Predicate<String> settled) {
    Map<Integer, ServiceIp> byKey = new HashMap<>();
    ips.stream().filter(it -> it.rule().drains()).forEach(it -> byKey.put(it.key(), it.ip()));
    peers.live().forEach((peer, theirs) -> list(peer, theirs.draining(), byKey, draining));
    peers.absent().stream()
        .filter(each -> !settled.test(each.node))
        .forEach(each -> list(each.node, each.held.keySet(), byKey, absent));
  }

  private static void list(
      String peer,
      Set<Integer> keys,
      Map<Integer, ServiceIp> byKey,
      Map<ServiceIp, List<String>> into) {
    keys.stream()
        .map(byKey::get)
        .filter(Objects::nonNull)
        .forEach(ip -> into.computeIfAbsent(ip, _ -> new ArrayList<>()).add(peer));
  }
}
