package dev.starling.speaker.core.balance;

import dev.starling.election.ServiceIp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How one node's kernel divides the flows that arrive on a link. Many IPs may share one.
 *
 * @param byClient whether the hash leaves out the client's port
 * @param buckets at most {@link #BUCKETS_MAX}
 * @param servers in the order of their names; at least one has an address
 */
public record BucketTable(String link, boolean byClient, int buckets, List<Server> servers) {
  public static final int BUCKETS_MAX = 1_024;

  private static final int BUCKETS_MIN = 256;
  private static final int FINE_GROUPS_MAX = 128;

  /**
   * A node that gets new flows.
   *
   * @param address its address on the link; null for this node
   */
  public record Server(String node, int weight, @Nullable ServiceIp address) {}

  /**
   * The flows that go by a table.
   *
   * @param port null for all TCP and UDP ports
   */
  public record Target(ServiceIp ip, Balance.@Nullable Port port) {}

  /** Returns the part of the flows that stays on this node, from 0 to 1. */
  public double ownShare() {
    double own = servers.stream().filter(it -> it.address == null).mapToInt(Server::weight).sum();
    return own / servers.stream().mapToInt(Server::weight).sum();
  }

  /**
   * Returns the size of the tables of a plan with so many groups. It bounds the kernel's memory and
   * the time of a write. No failure may change it, because another size moves every flow.
   */
  public static int bucketsFor(int groups) {
    return groups <= FINE_GROUPS_MAX ? BUCKETS_MAX : BUCKETS_MIN;
  }
}
