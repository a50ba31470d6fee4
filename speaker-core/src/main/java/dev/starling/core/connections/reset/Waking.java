package dev.starling.core.connections.reset;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Wakes the clients of some connections whose host is dead or has given their IP up.
 *
 * <p>Suppose that n1 has died, and a client waits for its data. n2 knows the connection from n1's
 * list, but a client accepts a RST only with the exact sequence number, which the list lacks. So n2
 * sends a <i>tickle</i>, a SYN-ACK. The client replies with an ACK that tells the number, n2
 * answers with the RST, and the client reconnects. Without that it would hang until its own
 * timeout.
 *
 * <p>A tickle alone harms no live connection, and the owner's kernel usually answers the ACK of a
 * dead one. A RST is final, so this class allows one only if the list was recent, and the
 * connection is neither open here, nor listed by a member, nor reopened ({@code
 * ReplicationSimTest.aConnectionThatIsOpenHereOrOnAMemberOrAnewIsNotReset}).
 *
 * <p>A client may limit its replies, so the tickles go out in rounds, for as long as they bring new
 * answers ({@code theRoundsGoOnWhileTheyBringAnswers}).
 */
public final class Waking {
  /** The time between two calls of {@link #tick}. */
  public static final long TICK_NANOS = 5_000_000L;

  /** For all wakings together: 20,000 a second. */
  public static final int TICKLES_PER_TICK = 100;

  /** Linux answers one tickle of a connection in 500 ms. */
  private static final long PAUSE_NANOS = 1_000_000_000L;

  /** No round begins later than this. */
  private static final long LIMIT_NANOS = 120_000_000_000L;

  private static final int ROUNDS_MIN = 2;

  /** Before 6.0, Linux sends between this and three times as many replies a second. */
  private static final int REPLIES_PER_ROUND = 500;

  private static final int CLIENT_BUCKETS = 4_096;

  /** A flow's mark has the last round with an ACK in its low byte, and these flags. */
  private static final int ROUND = 0xff;

  private static final int TICKLED = 1 << 8;
  private static final int RESET = 1 << 9;

  /** The client has no such connection any more, or a new one with the same ports. */
  private static final int SPARED = 1 << 10;

  private final Map<ServiceIp, FlowTable> tables;
  private final Set<ServiceIp> captured;
  private final Set<ServiceIp> resettable;
  private final OpenFlows kernel;
  private final BiPredicate<ServiceIp, byte[]> mayBeAlive;
  private final Deque<Map.Entry<ServiceIp, FlowTable>> remaining = new ArrayDeque<>();
  private final long endNanos;

  /** How many flows each client has. Clients that share a bucket only get more rounds. */
  private final int[] flowsOfClient = new int[CLIENT_BUCKETS];

  private int lastRound = ROUNDS_MIN;
  private int index;
  private int round;
  private long roundNanos;
  private boolean knowsOwnFlows;
  private int tickled;
  private int answered;
  private int reset;

  /**
   * Begins a waking.
   *
   * @param captured all IPs of {@code tables} if the replies come to this host, or else none
   */
  Waking(
      Map<ServiceIp, FlowTable> tables,
      Set<ServiceIp> captured,
      Set<ServiceIp> resettable,
      OpenFlows kernel,
      BiPredicate<ServiceIp, byte[]> mayBeAlive,
      long nowNanos) {
    this.tables = tables;
    this.captured = captured;
    this.resettable = resettable;
    this.kernel = kernel;
    this.mayBeAlive = mayBeAlive;
    roundNanos = nowNanos;
    endNanos = nowNanos + LIMIT_NANOS;
    for (FlowTable table : tables.values()) {
      for (int i = 0; i < table.size(); i++) {
        table.setMark(i, 0);
        if (isBlind()) {
          byte[] flow = table.flow(i);
          flowsOfClient[bucket(flow)]++;
          lastRound = Math.max(lastRound, blindRounds(flow));
        }
      }
    }
  }

  /** Returns the IPs whose clients' replies must be captured, from before the first tick. */
  public Set<ServiceIp> captured() {
    return captured;
  }

  /** Whether each list was recent, so that nearly all of its connections were still open. */
  public boolean isRecent() {
    return resettable.containsAll(tables.keySet());
  }

  public Stream<byte[]> flows() {
    return tables.values().stream().flatMap(it -> IntStream.range(0, it.size()).mapToObj(it::flow));
  }

  /** Sends at most {@code max} tickles, and returns false once the waking is over. */
  public boolean tick(int max, BiConsumer<ServiceIp, byte[]> tickle, long nowNanos) {
    if (remaining.isEmpty() && Instants.hasCome(roundNanos, nowNanos)) {
      if (round >= lastRound || (round >= ROUNDS_MIN && Instants.hasCome(endNanos, nowNanos))) {
        return false;
      }
      round++;
      knowsOwnFlows =
          !resettable.isEmpty() && kernel.list(resettable, /* handshakes= */ true, this::spare);
      remaining.addAll(tables.entrySet());
    }
    for (int sent = 0; sent < max && !remaining.isEmpty(); ) {
      FlowTable table = remaining.getFirst().getValue();
      int mark = table.mark(index);
      if (isDue(table, mark)) {
        tickle.accept(remaining.getFirst().getKey(), table.flow(index));
        tickled += (mark & TICKLED) == 0 ? 1 : 0;
        table.setMark(index, table.mark(index) | TICKLED);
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

  /* A flow that has answered is tickled once more, because its RST may have been lost. */
  private boolean isDue(FlowTable table, int mark) {
    if (isBlind()) {
      return round <= blindRounds(table.flow(index));
    }
    return (mark & SPARED) == 0 && ((mark & ROUND) == 0 || (mark & ROUND) == round - 1);
  }

  /** Whether the clients' replies go to another host, so that this one never sees them. */
  private boolean isBlind() {
    return captured.isEmpty();
  }

  /** Returns how many rounds a client with the lowest limit needs, where no reply is seen. */
  private int blindRounds(byte[] flow) {
    return ROUNDS_MIN + flowsOfClient[bucket(flow)] / REPLIES_PER_ROUND;
  }

  private static int bucket(byte[] flow) {
    return Math.floorMod(Arrays.hashCode(Arrays.copyOf(flow, flow.length - 4)), CLIENT_BUCKETS);
  }

  /**
   * Leaves a flow alone. Its client has sent a RST, or has connected again from the same port, as
   * NFS does.
   */
  public void spare(ServiceIp ip, byte[] flow) {
    FlowTable table = tables.get(ip);
    int at = table == null ? -1 : table.find(flow);
    if (table != null && at >= 0) {
      countAnswer(table.mark(at));
      table.setMark(at, table.mark(at) | SPARED);
    }
  }

  private void countAnswer(int mark) {
    if (mark == TICKLED) {
      answered++;
      lastRound = Math.max(lastRound, round + 1);
    }
  }

  /** The capture has lost packets, perhaps a SYN. No RST is safe until the next listing. */
  public void captureOverflowed() {
    knowsOwnFlows = false;
  }

  /** Takes a client's ACK, and returns whether to answer it with a RST. */
  public boolean acknowledged(ServiceIp ip, byte[] flow) {
    FlowTable table = tables.get(ip);
    int at = table == null ? -1 : table.find(flow);
    if (table == null || at < 0) {
      return false;
    }
    int mark = table.mark(at);
    if ((mark & SPARED) != 0 || (mark & ROUND) == round) {
      return false;
    }
    countAnswer(mark);
    boolean resets = knowsOwnFlows && resettable.contains(ip) && !mayBeAlive.test(ip, flow);
    reset += resets && (mark & RESET) == 0 ? 1 : 0;
    table.setMark(at, (mark & ~ROUND) | round | (resets ? RESET : 0));
    return resets;
  }

  public int size() {
    return tables.values().stream().mapToInt(FlowTable::size).sum();
  }

  /** Returns how many connections have been sent a tickle. */
  public int tickled() {
    return tickled;
  }

  /** Returns how many of those have been heard from since. */
  public int answered() {
    return answered;
  }

  /** Returns how many connections have been sent a RST. */
  public int reset() {
    return reset;
  }
}
