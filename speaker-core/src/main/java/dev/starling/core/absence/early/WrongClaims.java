package dev.starling.core.absence.early;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.membership.MemberId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the early claims that were made from living owners, and tells those owners.
 *
 * <p>Suppose that n1's port drops all frames for 20 ms, and n2 claims its IP. n1 has noticed
 * nothing, and the clients now send to n2. So n2 raises its count for n1 in its description, and n1
 * then announces its IPs again. n2 also leaves n1 to the heartbeats for a while, which doubles with
 * each further mistake. Timers that are too short for the network thus fall back to the default.
 *
 * <p>On the wire: the number of owners (1 byte), and for each the hash of its name (8 bytes) and
 * the count (4 bytes). A member sends the field only if it takes part in early claims.
 */
final class WrongClaims {
  private static final long PAUSE_MIN_NANOS = 10_000_000_000L;
  private static final long PAUSE_MAX_NANOS = 3_600_000_000_000L;
  private static final int OWNERS_MAX = 16;

  private record Mistakes(int count, long pauseNanos, long untilNanos, boolean paused) {}

  private final long ownHash;

  /** By owner, the latest mistake last. */
  private final SequencedMap<String, Mistakes> own = new LinkedHashMap<>();

  private final PeerField<Map<Long, Integer>> peers =
      new PeerField<>(FieldCodec.EARLY_CLAIMS, WrongClaims::parse, null);
  private List<Byte> field = encode(Map.of());

  WrongClaims(String node) {
    ownHash = MemberId.hash(node);
  }

  /** Records a mistake, and returns for how long the owner is not watched now. */
  long add(String owner, long nowNanos) {
    Mistakes last = own.getOrDefault(owner, new Mistakes(0, 0, nowNanos, /* paused= */ false));
    long doubledNanos = nowNanos - last.untilNanos > PAUSE_MAX_NANOS ? 0 : 2 * last.pauseNanos;
    long pauseNanos = Math.clamp(doubledNanos, PAUSE_MIN_NANOS, PAUSE_MAX_NANOS);
    own.putLast(
        owner, new Mistakes(last.count + 1, pauseNanos, nowNanos + pauseNanos, /* paused= */ true));
    if (own.size() > OWNERS_MAX) {
      own.pollFirstEntry();
    }
    Map<Long, Integer> counts = new LinkedHashMap<>();
    own.forEach((node, each) -> counts.put(MemberId.hash(node), each.count));
    field = encode(counts);
    return pauseNanos;
  }

  boolean isPaused(String owner) {
    Mistakes last = own.get(owner);
    return last != null && last.paused;
  }

  /** Ends the pauses that are over, and returns whether there was one. */
  boolean expire(long nowNanos) {
    boolean due = Instants.hasCome(deadlineNanos(), nowNanos);
    if (due) {
      own.replaceAll(
          (_, it) ->
              Instants.hasCome(it.untilNanos, nowNanos)
                  ? new Mistakes(it.count, it.pauseNanos, it.untilNanos, /* paused= */ false)
                  : it);
    }
    return due;
  }

  long deadlineNanos() {
    long next = Instants.NEVER;
    for (Mistakes each : own.values()) {
      next = each.paused ? Instants.earlier(next, each.untilNanos) : next;
    }
    return next;
  }

  /** Reads the peers' fields, and returns whether one has a new count for this node. */
  boolean read(MemberTable members) {
    Map<String, Map<Long, Integer>> before = peers.byNode();
    return peers.update(members)
        && peers.byNode().entrySet().stream()
            .anyMatch(
                it ->
                    it.getValue().getOrDefault(ownHash, 0)
                        > before.getOrDefault(it.getKey(), Map.of()).getOrDefault(ownHash, 0));
  }

  /** Whether the peer has short timers, and a release that knows early claims. */
  boolean takesPart(String peer) {
    return peers.byNode().containsKey(peer);
  }

  List<Byte> field() {
    return field;
  }

  List<Problem> problems() {
    return own.keySet().stream()
        .filter(this::isPaused)
        .map(
            owner ->
                ProblemCode.TIMERS_TOO_SHORT.about(
                    owner,
                    "%s was briefly out of reach, and this node claimed its IPs by mistake. For now, a failover from %s has the default speed."
                        .formatted(owner, owner),
                    "If that recurs, raise `detection.timeout`."))
        .toList();
  }

  static List<Byte> encode(Map<Long, Integer> counts) {
    ByteBuffer out = ByteBuffer.allocate(1 + counts.size() * (Long.BYTES + Integer.BYTES));
    out.put((byte) counts.size());
    counts.forEach((hash, count) -> out.putLong(hash).putInt(count));
    return FieldCodec.written(out);
  }

  static @Nullable Map<Long, Integer> parse(List<Byte> field) {
    return FieldCodec.read(
        field,
        in -> {
          Map<Long, Integer> counts = new HashMap<>();
          for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            counts.put(in.getLong(), in.getInt());
          }
          return counts;
        });
  }
}
