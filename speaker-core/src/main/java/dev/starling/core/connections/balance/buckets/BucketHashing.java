package dev.starling.core.connections.balance.buckets;

import dev.starling.core.connections.balance.buckets.BucketTable.Server;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Gives each bucket a node by weighted rendezvous hashing. The kernel hashes each flow of a
 * balanced IP to a <i>bucket</i>, and passes it to that bucket's node.
 *
 * <p>Each node draws a number for each bucket from its own name, and the best draw wins. Suppose
 * that n3 dies. Only the buckets that it had won move, and those of n1 and n2 stay. Dealing the
 * buckets out in turn would move most of them, with their UDP flows. Likewise a change of one
 * node's weight moves only buckets to or from that node ({@code
 * BucketHashingTest.aChangeMovesOnlyTheBucketsOfTheChangedNode}).
 *
 * <p>All speakers and releases must get the same result, or a failover moves UDP flows ({@code
 * theBucketsAreThoseOfEarlierReleases}). For one thread.
 */
public final class BucketHashing {
  private static final int NODES_CACHED = 256;
  private static final long GOLDEN = 0x9e37_79b9_7f4a_7c15L;

  private final Map<String, float[]> draws = new HashMap<>();

  /** Returns the server of each bucket. */
  public List<Server> serversOf(BucketTable table) {
    Server[] winners = new Server[table.buckets()];
    float[] best = new float[table.buckets()];
    Arrays.fill(best, Float.POSITIVE_INFINITY);
    for (Server server : table.servers()) {
      float[] drawn = drawsOf(server.node());
      for (int bucket = 0; bucket < winners.length; bucket++) {
        float score = drawn[bucket] / server.weight();
        if (score < best[bucket]) {
          best[bucket] = score;
          winners[bucket] = server;
        }
      }
    }
    return Arrays.asList(winners);
  }

  private float[] drawsOf(String node) {
    if (draws.size() > NODES_CACHED) {
      draws.clear();
    }
    return draws.computeIfAbsent(node, BucketHashing::draw);
  }

  /* Of exponential draws, each is the least with a probability in proportion to its weight. */
  private static float[] draw(String node) {
    long seed = 0;
    for (byte each : node.getBytes(StandardCharsets.UTF_8)) {
      seed = mix(seed + GOLDEN + each);
    }
    float[] drawn = new float[BucketTable.BUCKETS_MAX];
    for (int bucket = 0; bucket < drawn.length; bucket++) {
      double uniform = ((mix(seed + GOLDEN * (bucket + 1)) >>> 11) + 1) * 0x1p-53;
      drawn[bucket] = (float) -StrictMath.log(uniform);
    }
    return drawn;
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d0_49bb_1331_11ebL;
    return mixed ^ (mixed >>> 31);
  }
}
