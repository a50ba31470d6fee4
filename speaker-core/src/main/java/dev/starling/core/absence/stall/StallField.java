package dev.starling.core.absence.stall;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.membership.MemberId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a member declares about the <i>stall grace</i>, the time for which a node with a silent
 * speaker and a running host keeps its IPs. {@link StallTerms} writes and reads it.
 *
 * <p>Suppose that n1 is set to 3 s and n2 to 1 s. n1 must not count on its peers to wait for 3 s,
 * because n2 would evict it sooner. With this field all members use the shortest setting ({@code
 * StallSimTest.theShortestGraceOfAllMembersApplies}). It also names the hosts that the member
 * cannot probe, so that their status can say why they would get no grace.
 *
 * <p>On the wire: {@code detection.stallGrace} as milliseconds in two bytes; the field is absent if
 * that is off. Four bytes of a node's hash follow for each observed host that the member cannot
 * probe.
 *
 * @param unprobed the low four bytes of those hashes
 */
record StallField(long graceNanos, List<Integer> unprobed) {
  /** What a member declares by sending nothing. */
  static final StallField OFF = new StallField(0, List.of());

  private static final long MILLI_NANOS = 1_000_000;

  private static final int HOSTS_MAX = 8;

  static @Nullable List<Byte> encode(long graceNanos, List<MemberId> unprobed) {
    long millis = Math.min(graceNanos / MILLI_NANOS, 0xffff);
    if (millis == 0) {
      return null;
    }
    ByteBuffer out = ByteBuffer.allocate(Short.BYTES + HOSTS_MAX * Integer.BYTES);
    out.putShort((short) millis);
    unprobed.stream().limit(HOSTS_MAX).forEach(member -> out.putInt((int) member.node()));
    return FieldCodec.written(out);
  }

  /** Reads a field; returns null if it is malformed. */
  static @Nullable StallField parse(List<Byte> field) {
    return FieldCodec.read(
        field,
        in ->
            new StallField(
                MILLI_NANOS * Short.toUnsignedInt(in.getShort()),
                Stream.generate(in::getInt).limit(in.remaining() / Integer.BYTES).toList()));
  }

  /** Returns the members that cannot probe the host of {@code node}. */
  static List<String> unableToProbe(String node, PeerField<StallField> peers) {
    int hash = (int) MemberId.hash(node);
    return peers.byNode().keySet().stream()
        .filter(peer -> peers.of(peer).unprobed.contains(hash))
        .toList();
  }

  /** Returns the shortest grace of all members, so that each one knows how long the others wait. */
  static long shortestNanos(long ownNanos, MemberTable members, PeerField<StallField> peers) {
    if (ownNanos == 0) {
      return 0;
    }
    return members.nodesWithFields().stream()
        .mapToLong(node -> peers.of(node).graceNanos)
        .reduce(ownNanos, Math::min);
  }

  /** Returns why {@link #shortestNanos} is 0. */
  static String obstacle(long ownNanos, MemberTable members, PeerField<StallField> peers) {
    String off = "detection.stallGrace is off on ";
    if (ownNanos == 0) {
      return off + "this node";
    }
    return members.nodesWithFields().stream()
        .filter(node -> peers.of(node).graceNanos == 0)
        .sorted()
        .collect(Collectors.joining(" ", off, ""));
  }
}
