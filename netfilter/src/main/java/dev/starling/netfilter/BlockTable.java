package dev.starling.netfilter;

import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/**
 * The table that drops the clients' packets for the IPs of a service whose primary is not ready on
 * this host. It is written as a {@link ForwardingTable} is, and needs no conntrack. For one thread.
 *
 * <p>The rule applies only while the IP is an address of this host. A standby that is also a router
 * therefore still passes packets on to the primary.
 */
public final class BlockTable implements AutoCloseable {
  private static final String PREFIX = "starling_block-";
  private static final String GENERATION = "ips-";
  private static final String HOOK_CHAIN = "not-primary";

  /** Before conntrack, and so before a DNAT can lead the packet into a container. */
  private static final int PRIORITY = -295;

  public static final HostChange CHANGE = TableListing.tables(PREFIX, HOOK_CHAIN, 1);

  private final NetlinkChannel netlink = NetlinkChannel.netfilter();
  private final TableListing listing;
  private final IntactCheck intact;
  private final Family family;

  /** The names of the sets that the last write has left: one, or none without a table. */
  private Set<String> written = Set.of();

  public BlockTable(String cluster, Family family) {
    this.family = family;
    listing = new TableListing(netlink, TableListing.nameOf(PREFIX, cluster));
    intact = new IntactCheck(listing::generation);
  }

  /**
   * Replaces the IPs in one step, also those of an earlier process. They expire after {@code
   * lifetime}. Without an IP it deletes the table, so a serving primary's packets pass no rule.
   */
  public void write(Set<ServiceIp> ips, Duration lifetime) throws IOException {
    if (ips.isEmpty()) {
      listing.remove(family);
      written = Set.of();
      return;
    }
    Set<String> formerSets = listing.sets(family);
    String set = GENERATION + Long.toHexString(System.nanoTime());
    var batch = new Batch(netlink, listing.name());
    batch.add(Batch.NEW_TABLE, family);
    Sets.addIps(batch, family, set, ips, lifetime);
    batch.emptyHook(family, HOOK_CHAIN, Batch.PREROUTING, PRIORITY);
    if (family == Family.IPV6) {
      // With the IP on a card, the kernel may ask for a neighbour from that IP. Dropping the answer
      // would cut this host off from that neighbour, for all of its addresses.
      new Rule(batch, family, HOOK_CHAIN).neighbourDiscovery().accept();
    }
    new Rule(batch, family, HOOK_CHAIN)
        .destinationIn(set)
        .arrivesFromOutside()
        .toLocalAddress()
        .count()
        .drop();
    batch.commit();
    written = Set.of(set);
    if (!formerSets.isEmpty()) {
      formerSets.forEach(it -> batch.delete(Batch.DELETE_SET, family).text(Batch.SET_NAME, it));
      batch.commit();
    }
  }

  /**
   * Whether the last write is in force. A firewall's reload may have flushed the table, or have
   * brought back a copy that was saved while this host was a standby.
   */
  public boolean checkIntact() throws IOException {
    return intact.run(
        () ->
            listing.sets(family).equals(written)
                && (written.isEmpty() || listing.rules(family, HOOK_CHAIN) > 0));
  }

  @Override
  public void close() {
    netlink.close();
  }
}
