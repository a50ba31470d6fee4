package dev.starling.core.ownership.stale;

import dev.starling.core.ownership.placement.IpListCodec;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a member tells its peers while a node is without the source of the plan, the API server. It
 * is a field of the description.
 *
 * <p>Suppose that n1 has lost the API server. It cannot know whether it has missed a change, but n2
 * can. So n1 reports its silence, n2 replies with a <i>grant</i> of the IPs that n1 may keep, and
 * n1 reports that it yields the others. Only then does n2 claim them. Without this exchange, the
 * two would elect by different plans, and an IP could have two owners or none.
 *
 * <p>On the wire: a byte of flags (1 yields), the silence (2 bytes), a list of IPs, the number of
 * grants (2 bytes), and for each the node's hash (8 bytes) and a list of IPs.
 *
 * @param silentSeconds how long the member had been without the source when it first said so; 0 if
 *     it has the source
 * @param asks the IPs that it owns, and that by its plan no peer with the source can serve
 * @param grants for each node that has missed a change, by its hash: the IPs that it may still own
 */
record SourceReport(
    int silentSeconds,
    boolean yields,
    SortedSet<ServiceIp> asks,
    SortedMap<Long, SortedSet<ServiceIp>> grants) {
  /** What a member declares by sending nothing. */
  static final SourceReport NONE = new SourceReport(0, false, new TreeSet<>(), new TreeMap<>());

  /** Also stands for a plan of unknown age. */
  static final int SILENT_SECONDS_MAX = 0xffff;

  /** Less than the room of the service list, which a node with a shared source does not send. */
  static final int BYTES_MAX = 8_192;

  private static final int ASKS_BYTES_MAX = 2_048;
  private static final int GRANTS_MAX = 512;
  private static final int EMPTY_GRANT_BYTES = Long.BYTES + Short.BYTES;

  boolean isDisconnected() {
    return silentSeconds > 0;
  }

  /** Leaves out what does not fit: IPs first, so that each node still learns that it is stale. */
  List<Byte> encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES_MAX);
    out.put((byte) (yields ? 1 : 0)).putShort((short) silentSeconds);
    IpListCodec.write(out.limit(ASKS_BYTES_MAX), asks);
    int left = Math.min(grants.size(), GRANTS_MAX);
    out.limit(BYTES_MAX).putShort((short) left);
    for (var grant : grants.entrySet().stream().limit(left).toList()) {
      left--;
      out.limit(BYTES_MAX - left * EMPTY_GRANT_BYTES).putLong(grant.getKey());
      IpListCodec.write(out, grant.getValue());
    }
    return FieldCodec.written(out);
  }

  /** Reads a field; returns null if it is malformed. */
  static @Nullable SourceReport parse(List<Byte> field) {
    return FieldCodec.read(field, SourceReport::read);
  }

  private static SourceReport read(ByteBuffer in) {
    boolean yields = (in.get() & 1) != 0;
    int silentSeconds = Short.toUnsignedInt(in.getShort());
    SortedSet<ServiceIp> asks = new TreeSet<>(IpListCodec.read(in));
    SortedMap<Long, SortedSet<ServiceIp>> grants = new TreeMap<>();
    for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
      grants.put(in.getLong(), new TreeSet<>(IpListCodec.read(in)));
    }
    return new SourceReport(silentSeconds, yields, asks, grants);
  }
}
