package dev.starling.core.absence.restart;

import dev.starling.core.ownership.placement.IpListCodec;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a member declares about restarts, as a field of its description. {@link RestartGrace} writes
 * it and reads those of the peers.
 *
 * <p>When n1 leaves the view, this field tells n2 whether that is a restart, and for how long n2 is
 * to answer in n1's name. When n1's next speaker joins, n2's field tells it which IPs were kept for
 * it. Without the field a planned restart would look like a stop, and the IPs would move.
 *
 * <p>On the wire: the grace in milliseconds (4 bytes), flags (1 byte; 1 restarting; 2 is reserved),
 * the number of absent nodes (1 byte), and for each the hash of its name (8 bytes) and a list of
 * IPs.
 *
 * @param graceMillis how long the peers are to answer for this member's IPs; 0 is off
 * @param restarting whether the member is about to leave for a restart
 * @param absent the nodes whose grace this member honours, each with the IPs that it held until a
 *     failback and those whose proxy this member is, so that its next speaker can resume them
 */
record RestartField(int graceMillis, boolean restarting, SortedMap<Long, List<ServiceIp>> absent) {
  static final RestartField NONE =
      new RestartField(/* graceMillis= */ 0, /* restarting= */ false, Collections.emptySortedMap());

  /** An address must not live longer than 300 s, or it looks like the operator's. */
  static final int GRACE_MILLIS_MAX = 240_000;

  static final int ABSENT_MAX = 16;

  static final int BYTES_MAX = 4_096;

  private static final int HEAD_BYTES = 6;
  private static final int ENTRY_BYTES_MIN = Long.BYTES + Short.BYTES;

  /** Leaves out the IPs that do not fit into {@code room} bytes. */
  List<Byte> encode(int room) {
    ByteBuffer out =
        ByteBuffer.allocate(Math.max(room, HEAD_BYTES + absent.size() * ENTRY_BYTES_MIN));
    int flags = restarting ? 1 : 0;
    out.putInt(graceMillis).put((byte) flags).put((byte) absent.size());
    int left = absent.size();
    for (Map.Entry<Long, List<ServiceIp>> entry : absent.entrySet()) {
      left--;
      out.limit(out.capacity() - left * ENTRY_BYTES_MIN);
      IpListCodec.write(out.putLong(entry.getKey()), entry.getValue());
    }
    return FieldCodec.written(out);
  }

  /** Reads a field; a malformed one declares nothing. */
  static RestartField parse(List<Byte> field) {
    return Objects.requireNonNullElse(FieldCodec.read(field, RestartField::read), NONE);
  }

  private static RestartField read(ByteBuffer in) {
    int graceMillis = Math.clamp(in.getInt(), 0, GRACE_MILLIS_MAX);
    int flags = in.get();
    int count = Byte.toUnsignedInt(in.get());
    if (count > ABSENT_MAX) {
      throw new IllegalArgumentException(count + " absent nodes");
    }
    SortedMap<Long, List<ServiceIp>> absent = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      absent.put(in.getLong(), IpListCodec.read(in));
    }
    return new RestartField(graceMillis, (flags & 1) != 0, absent);
  }
}
