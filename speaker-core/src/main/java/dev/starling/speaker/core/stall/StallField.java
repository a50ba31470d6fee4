package dev.starling.speaker.core.stall;

import dev.starling.membership.MemberId;
import dev.starling.speaker.core.Capability;
import dev.starling.speaker.core.FieldCodec;
import dev.starling.speaker.core.cluster.MemberTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A member's {@code detection.stallGrace} on the wire: milliseconds in two bytes; absent if off.
 * Four bytes of a node's hash follow for each observed host that the member cannot probe. Older
 * releases ignore those.
 */
final class StallField {
  private static final long MILLI_NANOS = 1_000_000;

  private static final int HOSTS_MAX = 8;

  private StallField() {}

  static @Nullable List<Byte> encode(long graceNanos, List<MemberId> unprobed) {
    long millis = Math.min(graceNanos / MILLI_NANOS, 0xffff);
    if (millis == 0) {
      return null;
    }
    List<Byte> field = new ArrayList<>(List.of((byte) (millis >> 8), (byte) millis));
    unprobed.stream().limit(HOSTS_MAX).forEach(member -> field.addAll(bytesOf(member.node())));
    return List.copyOf(field);
  }

  /** Returns the members that cannot probe the host of {@code node}. */
  static List<String> unableToProbe(String node, MemberTable members) {
    List<Byte> wanted = bytesOf(MemberId.hash(node));
    List<String> unable = new ArrayList<>();
    members
        .field(FieldCodec.STALL)
        .forEach(
            (peer, field) -> {
              for (int at = 2; at + Integer.BYTES <= field.size(); at += Integer.BYTES) {
                if (field.subList(at, at + Integer.BYTES).equals(wanted)) {
                  unable.add(peer);
                  return;
                }
              }
            });
    return unable;
  }

  private static List<Byte> bytesOf(long hash) {
    return List.of((byte) (hash >> 24), (byte) (hash >> 16), (byte) (hash >> 8), (byte) hash);
  }

  /** Returns the shortest grace of all members, so that each one knows how long the others wait. */
  static long shortestNanos(long ownNanos, MemberTable members) {
    if (ownNanos == 0 || !members.nodesKnownToLack(Capability.STALL_GRACE).isEmpty()) {
      return 0;
    }
    Map<String, List<Byte>> graces = members.field(FieldCodec.STALL);
    // A member without link reports has sent no fields yet.
    return members.field(FieldCodec.LINK_REPORTS).keySet().stream()
        .mapToLong(node -> nanosOf(graces.getOrDefault(node, List.of())))
        .reduce(ownNanos, Math::min);
  }

  /** Returns why {@link #shortestNanos} is 0. */
  static String obstacle(long ownNanos, MemberTable members) {
    String off = "detection.stallGrace is off on ";
    if (ownNanos == 0) {
      return off + "this node";
    }
    var older = members.nodesKnownToLack(Capability.STALL_GRACE);
    if (!older.isEmpty()) {
      return "an older release runs on " + String.join(" ", older);
    }
    Map<String, List<Byte>> graces = members.field(FieldCodec.STALL);
    return members.field(FieldCodec.LINK_REPORTS).keySet().stream()
        .filter(node -> nanosOf(graces.getOrDefault(node, List.of())) == 0)
        .sorted()
        .collect(Collectors.joining(" ", off, ""));
  }

  private static long nanosOf(List<Byte> field) {
    return field.size() < 2
        ? 0
        : MILLI_NANOS
            * ((Byte.toUnsignedInt(field.get(0)) << 8) | Byte.toUnsignedInt(field.get(1)));
  }
}
