package dev.starling.core.ownership;

import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The result of one election, as each part gets it at the end of a full step. From it the parts
 * learn which IPs to answer for, to route and to put on the host. Its maps are not copied, and must
 * not be modified.
 *
 * @param election the number of the election; the same number means the same result
 * @param owned the IPs that this node owns, with their services
 * @param served the same, and those that it has claimed early. The answers, the addresses and the
 *     forwarding rules follow these
 * @param prepared the IPs that this node has claimed early, or would if their owners died
 * @param owners the owner of each IP that has one
 * @param proxies the IPs whose owners are restarting, with the node that answers for each
 * @param services finds the service of an IP, or null
 * @param refused tests whether a node that the plan lists for an IP cannot own it, because that
 *     node's settings file lacks the IP or its plan is out of date
 * @param planChanged whether a new plan caused the election
 */
public record Assignment(
    long election,
    SortedMap<ServiceIp, ServicePlan> owned,
    SortedMap<ServiceIp, ServicePlan> served,
    Set<ServiceIp> prepared,
    SortedMap<ServiceIp, String> owners,
    Map<ServiceIp, Proxy> proxies,
    Function<ServiceIp, @Nullable ServicePlan> services,
    Predicate<ServiceIp> refused,
    boolean planChanged) {

  /** The state before the first election. */
  public static final Assignment NONE =
      new Assignment(
          0,
          Collections.emptySortedMap(),
          Collections.emptySortedMap(),
          Set.of(),
          Collections.emptySortedMap(),
          Map.of(),
          _ -> null,
          _ -> false,
          false);

  /** Returns a result with another number, in which this node also serves the {@code early} IPs. */
  public Assignment serving(
      SortedMap<ServiceIp, ServicePlan> early, Set<ServiceIp> ready, long number, boolean byPlan) {
    SortedMap<ServiceIp, ServicePlan> all = owned;
    if (!early.isEmpty()) {
      all = new TreeMap<>(owned);
      all.putAll(early);
    }
    return new Assignment(number, owned, all, ready, owners, proxies, services, refused, byPlan);
  }

  /**
   * The node that answers for an IP of a restarting owner.
   *
   * @param mayAnswer false while the quorum rules or a lease of the owner forbid this node's
   *     answers
   */
  public record Proxy(String owner, String node, boolean mayAnswer) {}
}
