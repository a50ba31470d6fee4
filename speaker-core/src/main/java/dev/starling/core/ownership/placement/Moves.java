package dev.starling.core.ownership.placement;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.membership.MemberId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services without a primary that the operator has moved with {@code starling move}.
 *
 * <p>Suppose that web is moved to n2. Every member repeats that in its description, and the latest
 * version wins, so the move outlasts the restart of any speaker. Only n2 acts on it: it declares
 * the best {@link Bid} for web, and gains the IPs like after any other change of its standing. The
 * move ends when the operator says so, or when another node gains one of the IPs, as it does when
 * n2 fails or drains.
 *
 * <p>A move counts only once its host repeats it. Otherwise the host of an earlier move could drop
 * its bid before n2 has made one, and a third node would get the IPs. See {@code MoveSimTest}.
 *
 * <p>On the wire: the number of moves (1 byte), and for each the hashes of the service's name and
 * of the host's (8 bytes each), and the version (4 bytes).
 */
final class Moves {
  private static final int MOVES_MAX = 64;
  private static final int MOVE_BYTES = 2 * Long.BYTES + Integer.BYTES;

  /** The host of a move that has ended. The entry stays, to replace the peers' copies. */
  private static final long ENDED = 0;

  record Move(long service, long host, int version) {}

  private static final Comparator<Move> LATEST_FIRST =
      Comparator.comparingInt(Move::version)
          .thenComparingLong(Move::service)
          .thenComparingLong(Move::host)
          .reversed();

  private final long self;
  private final PeerField<List<Move>> peers = new PeerField<>(FieldCodec.MOVES, Moves::parse, null);

  /** One for each service, the latest first. */
  private List<Move> moves = List.of();

  /** The host of each service whose move counts, by their hashes. */
  private final Map<Long, Long> hosts = new HashMap<>();

  private @Nullable List<Byte> field;

  Moves(String node) {
    self = MemberId.hash(node);
  }

  /** Moves a service to a host; with null, ends its move. */
  void request(String service, @Nullable String host) {
    int version = moves.isEmpty() ? 1 : moves.getFirst().version + 1;
    long target = host == null ? ENDED : MemberId.hash(host);
    merge(Stream.of(new Move(MemberId.hash(service), target, version)));
  }

  /** Adopts the peers' moves. */
  void read(MemberTable members) {
    if (peers.update(members)) {
      merge(peers.all().flatMap(List::stream));
    }
    for (Move move : moves) {
      if (hosts.getOrDefault(move.service, ENDED) != move.host && !awaitsHost(move, members)) {
        hosts.put(move.service, move.host);
      }
    }
  }

  private boolean awaitsHost(Move move, MemberTable members) {
    return members.others().stream()
        .filter(it -> it.node() == move.host)
        .anyMatch(it -> !peers.byNode().getOrDefault(members.nameOf(it), List.of()).contains(move));
  }

  /** Beyond the limit, the ended moves are forgotten first, and then the oldest. */
  private void merge(Stream<Move> more) {
    Set<Long> services = new HashSet<>();
    List<Move> latest =
        new ArrayList<>(Stream.concat(moves.stream(), more).sorted(LATEST_FIRST).toList());
    latest.removeIf(it -> !services.add(it.service));
    moves =
        latest.stream()
            .sorted(Comparator.comparing(it -> it.host == ENDED))
            .limit(MOVES_MAX)
            .sorted(LATEST_FIRST)
            .toList();
    hosts.keySet().retainAll(moves.stream().map(Move::service).toList());
    moves.stream()
        .filter(it -> it.host == ENDED || it.host == self)
        .forEach(it -> hosts.put(it.service, it.host));
    ByteBuffer out = ByteBuffer.allocate(1 + moves.size() * MOVE_BYTES).put((byte) moves.size());
    moves.forEach(it -> out.putLong(it.service).putLong(it.host).putInt(it.version));
    field = moves.isEmpty() ? null : FieldCodec.written(out);
  }

  boolean isEmpty() {
    return moves.isEmpty();
  }

  boolean isMovedHere(String service) {
    return hostOf(service) == self;
  }

  boolean isMovedElsewhere(String service) {
    long host = hostOf(service);
    long key = MemberId.hash(service);
    // While a later move waits for its host, the IPs may pass through this node.
    return host != ENDED
        && host != self
        && moves.stream().anyMatch(it -> it.service == key && it.host == host);
  }

  private long hostOf(String service) {
    return hosts.isEmpty() ? ENDED : hosts.getOrDefault(MemberId.hash(service), ENDED);
  }

  int fieldBytes() {
    return field == null ? 0 : field.size();
  }

  @Nullable List<Byte> field() {
    return field;
  }

  static @Nullable List<Move> parse(List<Byte> bytes) {
    return FieldCodec.read(
        bytes,
        in ->
            Stream.generate(() -> new Move(in.getLong(), in.getLong(), in.getInt()))
                .limit(Byte.toUnsignedInt(in.get()))
                .toList());
  }
}
