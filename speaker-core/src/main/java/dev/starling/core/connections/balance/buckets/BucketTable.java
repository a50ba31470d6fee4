package dev.starling.core.connections.balance.buckets;

import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How one node's kernel divides the new flows of balanced IPs that arrive on a link. It hashes each
 * flow to one of the <i>buckets</i>, and passes it to that bucket's server. The core computes the
 * table, and the daemon writes it to nftables, after {@link BucketHashing} has given each bucket a
 * server. Without a table, the owner would serve every flow itself while the other nodes stay idle.
 * Many IPs may share one table, which keeps the kernel's memory small.
 *
 * @param byClient whether the hash leaves out the client's port
 * @param buckets at most {@link #BUCKETS_MAX}
 * @param servers in the order of their names; at least one
 * @param search null without a peer, or while a member cannot search
 */
public record BucketTable(
    String link, boolean byClient, int buckets, List<Server> servers, @Nullable Search search) {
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

  /**
   * How a packet finds the node that already has its UDP flow or its client.
   *
   * <p>Suppose that n3 joins, and gets a bucket of n1. The flows in that bucket would arrive at n3,
   * and lose their sessions. So for a while their packets pass from node to node, in a ring, until
   * one knows them.
   *
   * @param hops the number of nodes in the ring
   * @param open whether the shares have changed within the {@link #idleTime}
   */
  public record Search(ServiceIp next, int hops, boolean open) {}

  /** Whether this node gets new flows. */
  public boolean serves() {
    return servers.stream().anyMatch(it -> it.address == null);
  }

  /** Returns this table with an open search. */
  public BucketTable opened() {
    return search == null
        ? this
        : new BucketTable(
            link,
            byClient,
            buckets,
            servers,
            new Search(search.next, search.hops, /* open= */ true));
  }

  /**
   * Returns how long a node remembers an idle client, as kube-proxy does, or an idle UDP flow, as
   * conntrack does.
   */
  public static Duration idleTime(boolean byClient) {
    return byClient ? Duration.ofHours(3) : Duration.ofMinutes(2);
  }

  /**
   * Returns the size of the tables of a plan with so many groups. It bounds the kernel's memory and
   * the time of a write. No failure may change it, because another size moves every flow.
   */
  public static int bucketsFor(int groups) {
    return groups <= FINE_GROUPS_MAX ? BUCKETS_MAX : BUCKETS_MIN;
  }
}
