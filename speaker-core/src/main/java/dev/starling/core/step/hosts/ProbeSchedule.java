package dev.starling.core.step.hosts;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when each host is probed, and whether a probe has had its reply.
 *
 * <p>In each turn, the thread that runs it reads the clock, passes on all replies that wait in its
 * sockets, calls {@link #judge}, and sends the probes that are {@link #due}. So a miss is a probe
 * that has really left and has had its full time. A thread that is late or paused can delay a
 * verdict, but not cause one.
 *
 * <p>A switch with ARP suppression answers a broadcast for a dead host. So a broadcast only finds
 * the MAC address, and the other probes are unicasts to it. See {@code ProbeScheduleTest}.
 */
public final class ProbeSchedule {
  /**
   * The first look for the reply of a host that has missed no probe. Each further look doubles the
   * time, so that a reply is noticed soon although no thread blocks on a socket.
   */
  private static final long FIRST_LOOK_NANOS = 1_000_000L;

  /** If any card of a silent host may answer, each fifth probe looks for a new MAC address. */
  private static final int BROADCAST_EVERY = 5;

  /** After its first miss, a standing order repeats so many probes, in case frames get lost. */
  private static final int REPEATED_PROBES = 16;

  private static final int COPIES = 3;

  /** A standing order slows down after so many misses, and until it knows the MAC address. */
  private static final int FAST_MISSES_MAX = 500;

  private static final long SLOW_NANOS = 1_000_000_000L;

  /**
   * A standing order still reports one of so many replies, in case a busy queue has dropped one.
   */
  private static final int REPORT_EVERY = 512;

  /**
   * A probe to send.
   *
   * @param to the destination of its ARP request or solicitation; null for a broadcast
   * @param copies how often it is sent
   */
  public record Probe(long id, ProbeTarget target, @Nullable MacAddress to, int copies) {}

  private final Map<Long, Series> series = new LinkedHashMap<>();

  /** Replaces the orders. The first probe of a new one is due at once. */
  public void order(List<ProbeOrder> orders, long nowNanos) {
    series.keySet().retainAll(orders.stream().map(ProbeOrder::id).toList());
    orders.forEach(order -> series.computeIfAbsent(order.id(), _ -> new Series(order, nowNanos)));
  }

  /**
   * Takes an ARP reply or a neighbour advertisement. A reply does not show which probe it answers,
   * and several orders may probe one host. So each open broadcast first accounts for one reply.
   */
  public void replied(String link, ServiceIp ip, MacAddress mac) {
    boolean toBroadcast = false;
    for (Series each : series.values()) {
      if (!toBroadcast && each.broadcastNanos != Instants.NEVER && each.probes(link, ip)) {
        each.broadcastNanos = Instants.NEVER;
        toBroadcast = true;
      }
    }
    for (Series each : series.values()) {
      if (each.probes(link, ip) && !(toBroadcast && each.unicast)) {
        each.replied(mac);
      }
    }
  }

  /** Takes the reply to the echo of an order. */
  public void echoed(long id) {
    Series each = series.get(id);
    if (each != null) {
      each.heard = each.isWaiting();
    }
  }

  /** Ends the probes that have had a reply or their time, and returns what they show, by order. */
  public Map<Long, ProbeTally> judge(long nowNanos) {
    Map<Long, ProbeTally> news = new LinkedHashMap<>();
    series.forEach(
        (id, each) -> {
          if (each.judge(nowNanos)) {
            news.put(id, new ProbeTally(each.mac, each.replies, each.misses));
          }
        });
    return news;
  }

  /** Returns the probes to send. One that is not reported as {@link #sent} is tried again later. */
  public List<Probe> due(long nowNanos) {
    List<Probe> probes = new ArrayList<>();
    for (Series each : series.values()) {
      if (!each.isWaiting() && Instants.hasCome(each.dueNanos, nowNanos)) {
        ProbeOrder.Pace pace = each.order.pace();
        each.dueNanos = nowNanos + (pace.standing() ? SLOW_NANOS : pace.restNanos());
        probes.add(
            new Probe(each.order.id(), each.order.target(), each.destination(), each.copies()));
      }
    }
    return probes;
  }

  /** Records that a probe has left. Its time runs from now. */
  public void sent(Probe probe, long nowNanos) {
    Series each = series.get(probe.id());
    if (each != null) {
      each.sentNanos = nowNanos;
      each.unicast = probe.to() != null;
      each.broadcastNanos = each.unicast ? each.broadcastNanos : nowNanos;
      each.dueNanos = each.nextLookNanos(nowNanos);
    }
  }

  /** Returns when the next turn is due, or {@link Instants#NEVER}. */
  public long deadlineNanos() {
    long next = Instants.NEVER;
    for (Series each : series.values()) {
      next = Instants.earlier(next, each.dueNanos);
    }
    return next;
  }

  /** The probes of one order. */
  private static final class Series {
    final ProbeOrder order;
    @Nullable MacAddress mac;
    long replies;
    long repliesInARow;
    long misses;

    /** When the next probe is due, or the next look for the reply to one that has left. */
    long dueNanos;

    /** When the probe left that waits for its reply; never if there is none. */
    long sentNanos = Instants.NEVER;

    /** When the broadcast left to which a reply may still come; never if there is none. */
    long broadcastNanos = Instants.NEVER;

    boolean unicast;
    boolean heard;
    boolean foundMac;

    Series(ProbeOrder order, long nowNanos) {
      this.order = order;
      mac = order.knownMac();
      dueNanos = nowNanos;
    }

    boolean isWaiting() {
      return sentNanos != Instants.NEVER;
    }

    /** Whether one wake-up in each interval reads the reply and sends the next probe. */
    boolean isInStep() {
      return order.pace().standing() && mac != null && misses < FAST_MISSES_MAX;
    }

    long waitNanos() {
      return order.pace().standing() && !isInStep() ? SLOW_NANOS : order.pace().waitNanos();
    }

    int copies() {
      return isInStep() && misses > 0 && misses <= REPEATED_PROBES ? COPIES : 1;
    }

    @Nullable MacAddress destination() {
      boolean searches =
          order.target() instanceof ProbeTarget.OnLink on
              && on.proof() != ProbeTarget.Proof.SAME_CARD
              && misses % BROADCAST_EVERY == BROADCAST_EVERY - 1;
      return searches ? null : mac;
    }

    boolean probes(String link, ServiceIp ip) {
      return order.target() instanceof ProbeTarget.OnLink on
          && on.link().equals(link)
          && on.ip().equals(ip);
    }

    void replied(MacAddress from) {
      if (!(order.target() instanceof ProbeTarget.OnLink on)
          || !isWaiting()
          || foundMac
          || !from.isUnicast()) {
        return;
      }
      Set<MacAddress> cards = on.macs();
      if (from.equals(mac)) {
        heard |= unicast;
      } else if ((cards == null || cards.contains(from))
          && (mac == null || on.proof() != ProbeTarget.Proof.SAME_CARD)) {
        mac = from;
        heard = true;
        foundMac = !unicast;
      }
    }

    /**
     * Returns whether a probe has ended with news. A unicast follows a broadcast's reply at once.
     */
    boolean judge(long nowNanos) {
      if (broadcastNanos != Instants.NEVER && nowNanos - broadcastNanos >= waitNanos()) {
        broadcastNanos = Instants.NEVER;
      }
      if (!isWaiting()) {
        return false;
      }
      if (!heard && nowNanos - sentNanos < waitNanos()) {
        dueNanos = Instants.hasCome(dueNanos, nowNanos) ? nextLookNanos(nowNanos) : dueNanos;
        return false;
      }
      boolean routine = isInStep() && heard && repliesInARow % REPORT_EVERY > 1;
      repliesInARow = heard ? repliesInARow + 1 : 0;
      replies += heard ? 1 : 0;
      misses = heard ? 0 : misses + 1;
      dueNanos = nowNanos + (heard && !foundMac ? order.pace().restNanos() : 0);
      sentNanos = Instants.NEVER;
      heard = false;
      foundMac = false;
      return !routine;
    }

    long nextLookNanos(long nowNanos) {
      long endNanos = sentNanos + waitNanos();
      long lookNanos = nowNanos + Math.max(FIRST_LOOK_NANOS, nowNanos - sentNanos);
      return misses == 0 && !isInStep() ? Instants.earlier(lookNanos, endNanos) : endNanos;
    }
  }
}
