package dev.starling.chaos.kube.differential;

import dev.starling.chaos.kube.differential.ServiceDraft.Kind;
import dev.starling.chaos.kube.differential.ServiceDraft.Request;
import dev.starling.chaos.kube.differential.ServiceDraft.Stack;
import java.util.List;
import java.util.Random;

/**
 * Makes a history, one changed object at a time. It avoids the cases in which MetalLB's result is
 * undefined, and these departures from MetalLB:
 *
 * <ul>
 *   <li>Ties between pools: no two pools have the same place in the order.
 *   <li>The order of waiting Services: two never compete for an IP.
 *   <li>Addresses of nodes, and IPs of another class: there are none.
 *   <li>Namespace selectors that match nothing: see {@link World}.
 *   <li>PreferDualStack with one cluster IP: the API server has both families.
 *   <li>A Service with a class that becomes ClusterIP: it loses the class, so MetalLB ignores it
 *       and never frees its IP.
 *   <li>A released IP goes back to its Service's name and to others last, and partners may disagree
 *       for a while: the allocator runs without that memory, or most choices would differ.
 *   <li>Faulty pools, and no pool at all: see {@link Drafts#POOLS} and {@link Side}'s barrier.
 * </ul>
 *
 * <p>{@link Departure} has the other departures.
 */
final class Generator {
  private static final int SERVICES_MAX = 9;
  private static final int ATTEMPTS_MAX = 10_000;

  private final Random random;
  private final Drafts drafts;
  private final int stepsPerDelay;
  private final boolean hasClass;
  private int stepsSinceDelay;

  /**
   * Makes the same history for the same seed, as long as the allocators answer the same.
   *
   * @param stepsPerDelay the fewest steps between two that forbid an IP which a Service holds.
   *     Starling waits five seconds before it replaces such an IP
   */
  Generator(long seed, int stepsPerDelay, boolean hasClass) {
    this.hasClass = hasClass;
    this.random = new Random(seed);
    this.drafts = new Drafts(random);
    this.stepsPerDelay = stepsPerDelay;
  }

  /** Returns the next world, given what both allocators have made of this one. */
  World next(World world, Observed state) {
    stepsSinceDelay++;
    List<ServiceDraft> waiting = waiting(world, state);
    if (waiting.size() > 1 || (waiting.size() == 1 && drafts.chance(15))) {
      return world.without(drafts.pick(waiting));
    }
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      World next = propose(world, state, waiting);
      List<ServiceDraft> displaced = displaced(next, state);
      if (next.equals(world) || !hasValidOrderedPools(next)) {
        continue;
      }
      boolean poolDeleted = next.pools().size() < world.pools().size();
      if (displaced.isEmpty() || (poolDeleted && waiting.isEmpty())) {
        return next;
      }
      if (displaced.size() == 1 && waiting.isEmpty() && stepsSinceDelay >= stepsPerDelay) {
        stepsSinceDelay = 0;
        return next;
      }
    }
    throw new IllegalStateException("no step is possible in " + world);
  }

  /**
   * Like {@link #next}, but takes each chance to displace a Service by a new label. Changes of the
   * pools use up nearly all delays of an ordinary history.
   */
  World nextWithLabels(World world, Observed state) {
    if (stepsSinceDelay >= stepsPerDelay && waiting(world, state).isEmpty()) {
      for (ServiceDraft service : world.services().values()) {
        World next = world.with(service.withTier(drafts.pick(Drafts.TIERS)));
        if (!next.equals(world) && displaced(next, state).size() == 1) {
          stepsSinceDelay = 0;
          return next;
        }
      }
    }
    return next(world, state);
  }

  private World propose(World world, Observed state, List<ServiceDraft> waiting) {
    if (world.pools().size() < 2 || drafts.chance(20)) {
      return changePools(world);
    }
    if (!waiting.isEmpty() && drafts.chance(50)) {
      return relieve(world, state, waiting.getFirst());
    }
    int count = world.services().size();
    if (count == 0 || (count < SERVICES_MAX && drafts.chance(35))) {
      return world.with(drafts.service(world));
    }
    ServiceDraft service = drafts.pick(world.services().values());
    List<String> ips = state.ipsOf(service);
    if (ips.stream().anyMatch(ip -> !state.otherHolders(ip, service.name()).isEmpty())
        && drafts.chance(60)) {
      return world.with(service.with(drafts.edit(service.sharing())));
    }
    boolean canShare = !ips.isEmpty() && !service.sharing().key().value().isEmpty();
    if (canShare && count < SERVICES_MAX && drafts.chance(50)) {
      return world.with(drafts.partner(service, ips));
    }
    return drafts.chance(30) ? world.without(service) : world.with(edit(world, service));
  }

  private ServiceDraft edit(World world, ServiceDraft service) {
    return switch (random.nextInt(14)) {
      case 0 -> hasClass ? service : service.with(Kind.CLUSTER_IP);
      case 1 -> service.with(Request.NONE);
      case 2, 3 -> service.withTier(drafts.pick(Drafts.TIERS));
      case 4, 5 -> service.with(drafts.edit(service.sharing()));
      case 6, 7, 8 -> service.with(new Stack(drafts.policy(), service.stack().ipv6First()));
      default -> service.with(drafts.request(world, service.stack()));
    };
  }

  /** Proposes a step that may give the waiting Service an IP. */
  private World relieve(World world, Observed state, ServiceDraft waiting) {
    PoolDraft pool = world.poolOf(state.ipsOf(waiting));
    if (pool != null) {
      return world.with(resize(pool));
    }
    ServiceDraft other = drafts.pick(world.services().values());
    List<String> wanted = waiting.request().addresses();
    boolean inTheWay = wanted.isEmpty() || state.ipsOf(other).stream().anyMatch(wanted::contains);
    return inTheWay ? world.without(other) : world;
  }

  private World changePools(World world) {
    String name = drafts.pick(Drafts.POOLS);
    PoolDraft pool = world.pools().get(name);
    if (pool == null) {
      return world.with(drafts.pool(name));
    }
    return switch (random.nextInt(10)) {
      case 0 -> world.without(pool);
      case 1 -> new World(world.services(), world.pools(), drafts.pick(World.TEAMS));
      case 2 -> world.with(pool.withFlags(drafts.chance(70), pool.avoidBuggyIps()));
      case 3 -> world.with(pool.withFlags(pool.autoAssign(), !pool.avoidBuggyIps()));
      case 4, 5, 6 -> world.with(pool.withScope(drafts.scope()));
      default -> world.with(resize(pool));
    };
  }

  private PoolDraft resize(PoolDraft pool) {
    return drafts.chance(50)
        ? pool.withRanges(drafts.ipv4Ranges(pool.name()), pool.ipv6())
        : pool.withRanges(pool.ipv4(), drafts.ipv6Ranges(pool.name()));
  }

  private static boolean hasValidOrderedPools(World world) {
    List<Integer> places =
        world.pools().values().stream()
            .filter(PoolDraft::autoAssign)
            .map(pool -> pool.scope() == null ? -1 : pool.scope().priority())
            .toList();
    return places.stream().distinct().count() == places.size()
        && world.pools().values().stream().noneMatch(pool -> pool.ranges().isEmpty());
  }

  /** Returns the Services that lack an IP of one of their families. */
  private static List<ServiceDraft> waiting(World world, Observed state) {
    return world.services().values().stream()
        .filter(service -> service.kind() == Kind.MANAGED)
        .filter(service -> state.ipsOf(service).size() < service.stack().families().size())
        .toList();
  }

  /** Returns the Services whose IPs no pool allows them. */
  private static List<ServiceDraft> displaced(World world, Observed state) {
    return world.services().values().stream()
        .filter(service -> !state.ipsOf(service).isEmpty())
        .filter(
            service -> {
              PoolDraft pool = world.poolOf(state.ipsOf(service));
              return pool == null || !world.admits(pool, service);
            })
        .toList();
  }
}
