package dev.starling.core.connections.ring;

import dev.starling.core.Note;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.ring.ConnectionStatus.Drain;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the <i>drains</i> of this node, and decides when each ends. A drain is an IP that the node
 * has lost, but whose open connections it still serves.
 *
 * <p>Suppose that an IP moves from n1 to n2 during a download. While n1 drains, it keeps the
 * address, and n2 passes the download's packets to it. The drain ends when the last connection has
 * closed or its time is up, or for another {@link End}. Without an end n1 would keep the address
 * for ever, and the service's {@code onRelease} would never run. See {@code
 * ConnectionsSimTest.aDrainEndsAtItsTimeAndWakesTheClients} and {@code
 * aDrainEndsEarlyIfTheNextOwnerCannotForward}.
 *
 * <p>After a drain the IP <i>lingers</i>: n1 serves it no more, but keeps its forwarding rule for a
 * moment. The peers learn of the end only from n1's next report, and until then they send it
 * packets that belong to other holders.
 */
public final class LocalDrains {
  /** Clients may open connections here until the successor's last gratuitous ARP, at 3.3 s. */
  private static final long SHORTEST_NANOS = 3_500_000_000L;

  /** The peers take this node out of their rings within this time. */
  private static final long LINGER_NANOS = 1_500_000_000L;

  /** A node with a stale plan yields within this time. */
  private static final long PLAN_NANOS = 20_000_000_000L;

  /** Why a drain has ended, with the word for the log. */
  public enum End {
    CLOSED("closed"),
    EXPIRED("expired"),
    RETURNED("returned"),
    UNHEALTHY("unhealthy"),
    UNREACHABLE("unreachable"),
    DISABLED("disabled");

    final String word;

    End(String word) {
      this.word = word;
    }
  }

  /**
   * An IP that lingers.
   *
   * @param wakes whether its drain has expired, and its remaining clients are to be woken. Nothing
   *     prolongs such an IP
   */
  private record Ended(long untilNanos, boolean wakes) {}

  private final SortedMap<ServiceIp, Drain> draining = new TreeMap<>();
  private final Map<ServiceIp, Ended> lingering = new HashMap<>();

  /** When each unreachable drain ends. */
  private final Map<ServiceIp, Long> cutOffNanos = new HashMap<>();

  /** The inherited drains, whose beginning is not in the log. */
  private final Set<ServiceIp> unlogged = new HashSet<>();

  /** The drains whose last count found no connection, late enough to end them. */
  private final Set<ServiceIp> empty = new HashSet<>();

  /** The IPs that still had to linger at the last look. */
  private final Set<ServiceIp> prolonged = new HashSet<>();

  private Map<ServiceIp, Long> recalledNanos = Map.of();
  private long broken;

  /** Sets when the previous speaker began the drains that this one may inherit. */
  public void recall(Map<ServiceIp, Long> sinceNanos) {
    recalledNanos = sinceNanos;
  }

  /** Returns how many connections were still open when their drains ended. */
  public long broken() {
    return broken;
  }

  public SortedMap<ServiceIp, Drain> all() {
    return draining;
  }

  /** Whether the IP drains, and its last count has found no connection. */
  public boolean isIdle(ServiceIp ip) {
    Drain drain = draining.get(ip);
    return drain != null && Objects.equals(drain.connections(), 0);
  }

  /** Whether peers may send this node packets for the IP, although it does not serve it. */
  public boolean passesOn(ServiceIp ip) {
    return draining.containsKey(ip) || lingering.containsKey(ip);
  }

  /** Begins the drains of IPs that this node has just lost. */
  public void begin(List<KeptIp> ips, long nowNanos, StepEffects out) {
    ips.forEach(ip -> add(ip, nowNanos));
    if (!ips.isEmpty()) {
      out.note(new Note.ConnectionDrainBegan(ips.getFirst().ip().text(), ips.size()));
    }
  }

  /**
   * Drains what this host held under its previous speaker. A stored drain keeps its time, so that
   * restarts cannot prolong it. Most of the others end when the IP returns, so none is logged.
   */
  public void inherit(List<KeptIp> ips, long nowNanos) {
    for (KeptIp ip : ips) {
      add(ip, recalledNanos.getOrDefault(ip.ip(), nowNanos));
      unlogged.add(ip.ip());
    }
  }

  private void add(KeptIp ip, long sinceNanos) {
    lingering.remove(ip.ip());
    draining.put(
        ip.ip(), new Drain(ip.rule().service(), null, sinceNanos, sinceNanos + ip.drainNanos()));
  }

  /** Keeps passing packets on for a moment, without a drain. */
  public void linger(ServiceIp ip, long nowNanos) {
    lingering.put(ip, new Ended(nowNanos + LINGER_NANOS, /* wakes= */ false));
  }

  /**
   * Goes on passing packets on for the IPs that may still get some, and for a moment after that.
   */
  public void lingerWhile(Predicate<ServiceIp> needed, long nowNanos) {
    Set<ServiceIp> before = Set.copyOf(prolonged);
    prolonged.clear();
    lingering.replaceAll(
        (ip, ended) -> {
          if (!ended.wakes && needed.test(ip)) {
            prolonged.add(ip);
          }
          boolean goesOn = prolonged.contains(ip) || before.contains(ip);
          return goesOn ? new Ended(nowNanos + LINGER_NANOS, ended.wakes) : ended;
        });
  }

  /**
   * Takes the numbers of open connections.
   *
   * @param ready false while a starting speaker may yet resume the IPs, whose addresses and routes
   *     the end of a drain would remove
   */
  public void counted(Map<ServiceIp, Integer> connections, boolean ready, long nowNanos) {
    connections.forEach(
        (ip, count) -> {
          Drain drain = draining.get(ip);
          if (drain != null) {
            draining.put(
                ip, new Drain(drain.service(), count, drain.sinceNanos(), drain.untilNanos()));
            if (ready && count == 0 && nowNanos - drain.sinceNanos() >= SHORTEST_NANOS) {
              empty.add(ip);
            }
          }
        });
  }

  /** Whether a drain has been unreachable for longer than a move of the IP explains. */
  public boolean isCutOff(ServiceIp ip, long nowNanos) {
    return Instants.hasCome(cutOffNanos.getOrDefault(ip, Instants.NEVER), nowNanos);
  }

  /**
   * Records that no node passes the IP's packets on to this one. That is normal for a moment, until
   * the next owner has claimed. A later call can only shorten the wait.
   *
   * @param lateClaim whether the next owner can forward, but has not claimed yet
   */
  public void recordUnreachable(ServiceIp ip, boolean lateClaim, long nowNanos) {
    cutOffNanos.merge(ip, nowNanos + (lateClaim ? PLAN_NANOS : SHORTEST_NANOS), Instants::earlier);
  }

  public void recordReachable(ServiceIp ip) {
    cutOffNanos.remove(ip);
  }

  /** Ends the drains that are over, or for which {@code earlyEnd} has a cause. */
  public void review(
      Map<ServiceIp, KeptIp> ips,
      Function<KeptIp, @Nullable End> earlyEnd,
      long nowNanos,
      StepEffects out) {
    Map<End, List<ServiceIp>> ended = new TreeMap<>();
    for (var each : draining.entrySet()) {
      KeptIp ip = ips.get(each.getKey());
      End end = End.DISABLED;
      if (ip != null && ip.rule().drains()) {
        Drain was = each.getValue();
        each.setValue(
            new Drain(
                was.service(),
                was.connections(),
                was.sinceNanos(),
                was.sinceNanos() + ip.drainNanos()));
        end = earlyEnd.apply(ip);
      }
      if (end == null && empty.contains(each.getKey())) {
        end = End.CLOSED;
      } else if (end == null && Instants.hasCome(each.getValue().untilNanos(), nowNanos)) {
        end = End.EXPIRED;
      }
      if (end != null) {
        ended.computeIfAbsent(end, _ -> new ArrayList<>()).add(each.getKey());
        lingering.put(
            each.getKey(),
            new Ended(
                nowNanos + LINGER_NANOS, end == End.EXPIRED && ip != null && ip.rule().reset()));
      }
    }
    empty.clear();
    ended.forEach(
        (end, over) -> {
          int left =
              over.stream()
                  .map(ip -> draining.remove(ip))
                  .mapToInt(it -> Objects.requireNonNullElse(it.connections(), 0))
                  .sum();
          broken += end == End.RETURNED ? 0 : left;
          if (end != End.RETURNED || !unlogged.containsAll(over)) {
            out.note(
                new Note.ConnectionDrainEnded(over.getFirst().text(), over.size(), left, end.word));
          }
        });
    unlogged.retainAll(draining.keySet());
    cutOffNanos.keySet().retainAll(draining.keySet());
  }

  /** Ends the lingering that is over. */
  public void expire(long nowNanos) {
    lingering.values().removeIf(it -> Instants.hasCome(it.untilNanos, nowNanos));
  }

  public long deadlineNanos() {
    return Stream.concat(
            draining.values().stream().map(Drain::untilNanos),
            lingering.values().stream().map(Ended::untilNanos))
        .reduce(
            cutOffNanos.values().stream().reduce(Instants.NEVER, Instants::earlier),
            Instants::earlier);
  }
}
