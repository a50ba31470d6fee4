package dev.starling.speaker.core.reset;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.time.Instants;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Wakes the clients of some connections. Each is sent a <i>tickle</i>, a SYN-ACK, and replies with
 * an ACK that tells the sequence number for a RST. A tickle alone harms no live connection, and the
 * owner's kernel usually answers the ACK of a dead one.
 */
public final class Waking {
  /** The time between two calls of {@link #tick}. */
  public static final long TICK_NANOS = 5_000_000L;

  /** For all wakings together: 20,000 a second. */
  public static final int TICKLES_PER_TICK = 100;

  /** Linux answers one tickle of a connection in 500 ms. */
  private static final long PAUSE_NANOS = 1_000_000_000L;

  private static final int ROUNDS = 2;

  /** A flow's mark is this, or the last round in which it was reset. */
  private static final int SPARED = Integer.MAX_VALUE;

  private final Map<ServiceIp, FlowTable> tables;
  private final Set<ServiceIp> resettable;
  private final OpenFlows kernel;
  private final BiPredicate<ServiceIp, byte[]> mayBeAlive;
  private final Deque<Map.Entry<ServiceIp, FlowTable>> remaining = new ArrayDeque<>();
  private int index;
  private int round;
  private long roundNanos;
  private boolean knowsOwnFlows;
  private int tickled;
  private int reset;

  Waking(
      Map<ServiceIp, FlowTable> tables,
      Set<ServiceIp> resettable,
      OpenFlows kernel,
      BiPredicate<ServiceIp, byte[]> mayBeAlive,
      long nowNanos) {
    this.tables = tables;
    this.resettable = resettable;
    this.kernel = kernel;
    this.mayBeAlive = mayBeAlive;
    roundNanos = nowNanos;
    for (FlowTable table : tables.values()) {
      for (int i = 0; i < table.size(); i++) {
        table.setMark(i, 0);
      }
    }
  }

  /** Returns the IPs whose SYNs and ACKs must be captured, from before the first tick. */
  public Set<ServiceIp> captured() {
    return resettable;
  }

  public Stream<byte[]> flows() {
    return tables.values().stream().flatMap(it -> IntStream.range(0, it.size()).mapToObj(it::flow));
  }

  /** Sends at most {@code max} tickles, and returns false once the waking is over. */
  public boolean tick(int max, BiConsumer<ServiceIp, byte[]> tickle, long nowNanos) {
    if (remaining.isEmpty() && Instants.hasCome(roundNanos, nowNanos)) {
      if (round == ROUNDS) {
        return false;
      }
      round++;
      knowsOwnFlows = !resettable.isEmpty() && kernel.list(resettable, true, this::spare);
      remaining.addAll(tables.entrySet());
    }
    for (int sent = 0; sent < max && !remaining.isEmpty(); ) {
      FlowTable table = remaining.getFirst().getValue();
      if (table.mark(index) != SPARED) {
        tickle.accept(remaining.getFirst().getKey(), table.flow(index));
        tickled += round == 1 ? 1 : 0;
        sent++;
      }
      if (++index == table.size()) {
        index = 0;
        remaining.removeFirst();
        roundNanos = nowNanos + PAUSE_NANOS;
      }
    }
    return true;
  }

  /** Leaves a flow alone: its client has connected again from the same port, as NFS does. */
  public void spare(ServiceIp ip, byte[] flow) {
    FlowTable table = tables.get(ip);
    int at = table == null ? -1 : table.find(flow);
    if (table != null && at >= 0) {
      table.setMark(at, SPARED);
    }
  }

  /** The capture has lost packets, perhaps a SYN. No RST is safe until the next listing. */
  public void captureOverflowed() {
    knowsOwnFlows = false;
  }

  /** Takes a client's ACK, and returns whether to answer it with a RST. */
  public boolean acknowledged(ServiceIp ip, byte[] flow) {
    FlowTable table = tables.get(ip);
    if (table == null || !knowsOwnFlows || !resettable.contains(ip)) {
      return false;
    }
    int at = table.find(flow);
    if (at < 0 || table.mark(at) >= round || mayBeAlive.test(ip, flow)) {
      return false;
    }
    reset += table.mark(at) == 0 ? 1 : 0;
    table.setMark(at, round);
    return true;
  }

  public int size() {
    return tables.values().stream().mapToInt(FlowTable::size).sum();
  }

  /** Returns how many connections have been sent a tickle. */
  public int tickled() {
    return tickled;
  }

  /** Returns how many connections have been sent a RST. */
  public int reset() {
    return reset;
  }
}
