package dev.starling.core.announce.bgp;

import dev.starling.core.ownership.placement.IpListCodec;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a member tells its peers of its routes.
 *
 * <p>On the wire: a byte of flags (1 has BGP peers, 2 paused, 4 graceful, 8 connecting, 16
 * weighted, 32 demoted), the level (4 bytes), the digest (4 bytes) and a list of IPs. If weighted,
 * a second list follows, and a byte for each of its IPs.
 *
 * @param paused whether the member has seen a node die whose routes had no MED
 * @param level the lowest MED that the member may use; 0 without fast withdrawal
 * @param digest of the routed services in the member's file; 0 without any
 * @param announced the IPs that the member announces as their owner, or while their checks pass
 * @param graceful whether its routers keep its routes while it restarts
 * @param connecting whether they may still use the routes of its previous speaker
 * @param weights the IPs that it announces as a last resort, each with the weight of its failing
 *     checks
 * @param demoted whether a Kubernetes node would leave some routes to better nodes. The peers list
 *     theirs only then
 */
record RouteReport(
    boolean hasPeers,
    boolean paused,
    long level,
    int digest,
    Set<ServiceIp> announced,
    boolean graceful,
    boolean connecting,
    Map<ServiceIp, Integer> weights,
    boolean demoted) {
  /** Holds some 1,500 IPs, and fits beside the largest link report and service list. */
  static final int BYTES_MAX = 3_072;

  /** What a member declares by sending nothing. */
  static final RouteReport NONE =
      new RouteReport(
          /* hasPeers= */ false,
          /* paused= */ false,
          /* level= */ 0,
          /* digest= */ 0,
          Set.of(),
          /* graceful= */ false,
          /* connecting= */ false,
          Map.of(),
          /* demoted= */ false);

  private static final int HAS_PEERS = 1;
  private static final int PAUSED = 2;
  private static final int GRACEFUL = 4;
  private static final int CONNECTING = 8;
  private static final int WEIGHTED = 16;
  private static final int DEMOTED = 32;
  private static final int WEIGHTS_BYTES_MIN = 512;

  /** Leaves out the IPs that do not fit. A peer then withdraws those late, or not at all. */
  List<Byte> encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES_MAX);
    int restart = (graceful ? GRACEFUL : 0) | (connecting ? CONNECTING : 0);
    int ranks = (weights.isEmpty() ? 0 : WEIGHTED) | (demoted ? DEMOTED : 0);
    out.put((byte) ((hasPeers ? HAS_PEERS : 0) | (paused ? PAUSED : 0) | restart | ranks))
        .putInt((int) level)
        .putInt(digest);
    out.limit(weights.isEmpty() ? BYTES_MAX : BYTES_MAX - WEIGHTS_BYTES_MIN);
    IpListCodec.write(out, new TreeSet<>(announced));
    if (!weights.isEmpty()) {
      var sorted = new TreeMap<>(weights);
      // An IP takes at least two bytes, so a third of the room holds the weights.
      out.limit(BYTES_MAX - (BYTES_MAX - out.position()) / 3);
      int count = IpListCodec.write(out, sorted.keySet());
      out.limit(BYTES_MAX);
      sorted.values().stream().limit(count).forEach(weight -> out.put(weight.byteValue()));
    }
    return FieldCodec.written(out);
  }

  /** Returns the IPs whose routes would outlast a restart, with weight 0 for a healthy one. */
  Map<ServiceIp, Integer> keptRoutes() {
    if (!graceful) {
      return Map.of();
    }
    Map<ServiceIp, Integer> routes = new HashMap<>(weights);
    announced.forEach(ip -> routes.put(ip, 0));
    return routes;
  }

  /** Reads a field; returns null if it is malformed. */
  static @Nullable RouteReport parse(List<Byte> field) {
    return FieldCodec.read(field, RouteReport::read);
  }

  private static RouteReport read(ByteBuffer in) {
    byte flags = in.get();
    long level = Integer.toUnsignedLong(in.getInt());
    return new RouteReport(
        (flags & HAS_PEERS) != 0,
        (flags & PAUSED) != 0,
        level,
        in.getInt(),
        Set.copyOf(IpListCodec.read(in)),
        (flags & GRACEFUL) != 0,
        (flags & CONNECTING) != 0,
        (flags & WEIGHTED) != 0 ? readWeights(in) : Map.of(),
        (flags & DEMOTED) != 0);
  }

  private static Map<ServiceIp, Integer> readWeights(ByteBuffer in) {
    Map<ServiceIp, Integer> weights = new TreeMap<>();
    IpListCodec.read(in).forEach(ip -> weights.put(ip, Byte.toUnsignedInt(in.get())));
    return weights;
  }

  /** Whether the member's routes have MED 0, which beats every level. */
  boolean blocksLevels() {
    return paused || (hasPeers && level == 0);
  }
}
