package dev.starling.netfilter.gateway;

import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Batch;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.HostChange;
import dev.starling.netfilter.Rule;
import dev.starling.netfilter.Sets;
import dev.starling.netfilter.TableListing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The table that marks replies for the {@link RoutingRules}. The kernel routes a reply before it
 * undoes a DNAT, so only conntrack knows the service IP by then. For one thread.
 *
 * <p>The mark is set after the chains of other programs, and cleared before a tunnel routes the
 * packet again. A packet that already has one of the bits stays as it is.
 */
public final class ReplyMarks implements AutoCloseable {
  /** The number of different marks. */
  public static final int SLOTS = 32;

  /**
   * Avoids kube-proxy (0xc000), portmap (0x2000), Calico and Tailscale (0xffff0000), the routing
   * rules of Cilium (0xf00) and of AWS (0x80), and the usual marks of TPROXY (0x3).
   */
  static final int MASK = 0x107c;

  /** Turns a reply's mark into that of a request, which has it only in the firewall's filter. */
  static final int REQUEST = 0x5300_0000;

  /** The priority at which firewalld drops a packet whose reverse path uses another link. */
  private static final int FILTER = 10;

  private static final String UNFILTERED = "unfiltered";
  private static final String FILTERED = "filtered";
  private static final String PREFIX = "starling_replies-";
  private static final String FORWARDED = "forwarded";
  private static final String LOCAL = "local";
  private static final String DELIVERED = "delivered";
  private static final String ROUTED = "routed";
  private static final int FIRST = -10_000;
  private static final int LAST = 10_000;

  /** A copy for another node is untracked, and would lose its next hop in a new route lookup. */
  private static final int TRACKED =
      Rule.CT_INVALID | Rule.CT_NEW | Rule.CT_ESTABLISHED | Rule.CT_RELATED;

  /** The service IPs of a gateway, and the name of its link. */
  public record Marked(String link, Set<ServiceIp> ips) {}

  private record Written(Map<Integer, Marked> ips, Set<String> sets, List<String> chains) {}

  public static final HostChange CHANGE = TableListing.tables(PREFIX, ROUTED, 1);

  private final NetlinkChannel netlink = NetlinkChannel.netfilter();
  private final Map<Family, Written> written = new EnumMap<>(Family.class);
  private final TableListing listing;
  private final boolean translatedOnly;

  /** With {@code translatedOnly}, the other replies need routing rules for their source. */
  public ReplyMarks(String cluster, boolean translatedOnly) {
    listing = new TableListing(netlink, TableListing.nameOf(PREFIX, cluster));
    this.translatedOnly = translatedOnly;
  }

  public static int markOf(int slot) {
    return 0x1000 | (slot << 2);
  }

  /** Writes the service IPs of each mark, unless the table has them. */
  public void keep(Family family, Map<Integer, Marked> ips) throws IOException {
    Set<String> former = listing.sets(family);
    if (new Written(ips, former, listing.chainsOfRules(family)).equals(written.get(family))) {
      return;
    }
    var batch = new Batch(netlink, listing.name());
    batch.add(Batch.NEW_TABLE, family);
    Map<String, Integer> sets = new TreeMap<>();
    for (var each : ips.entrySet()) {
      String set = String.format(Locale.ROOT, "ips-%x-%x", each.getKey(), System.nanoTime());
      Sets.addIps(batch, family, set, each.getValue().ips, Duration.ZERO);
      sets.put(set, each.getKey());
    }
    List<String> chains = addRules(batch, family, sets, ips);
    batch.commit();
    for (String old : former) {
      batch.delete(Batch.DELETE_SET, family).text(Batch.SET_NAME, old);
    }
    batch.commit();
    written.put(family, new Written(ips, sets.keySet(), chains));
  }

  /** Returns the chain of each rule, sorted. */
  private List<String> addRules(
      Batch batch, Family family, Map<String, Integer> sets, Map<Integer, Marked> ips) {
    batch.emptyHook(family, FORWARDED, Batch.PREROUTING, LAST);
    batch.emptyHook(family, LOCAL, "route", Batch.OUTPUT, LAST);
    batch.emptyHook(family, DELIVERED, Batch.INPUT, FIRST);
    batch.emptyHook(family, ROUTED, Batch.POSTROUTING, FIRST);
    batch.emptyHook(family, UNFILTERED, Batch.PREROUTING, FILTER - 1);
    batch.emptyHook(family, FILTERED, Batch.PREROUTING, FILTER + 1);
    List<String> chains = new ArrayList<>();
    Function<String, Rule> in =
        chain -> {
          chains.add(chain);
          return new Rule(batch, family, chain);
        };
    sets.forEach(
        (set, mark) -> {
          for (String chain : List.of(FORWARDED, LOCAL)) {
            Rule reply = in.apply(chain).repliesFrom(set);
            (translatedOnly ? reply.translated() : reply).replaceMark(MASK, 0, mark).accept();
          }
          if (!translatedOnly) {
            // The speaker's resets belong to no flow of this host.
            in.apply(LOCAL).sourceIn(set).state(TRACKED).replaceMark(MASK, 0, mark).accept();
          }
          in.apply(UNFILTERED)
              .arrivesOn(Objects.requireNonNull(ips.get(mark)).link)
              .requestsTo(set)
              .replaceMark(-1, 0, REQUEST | mark)
              .accept();
          in.apply(FILTERED).replaceMark(-1, REQUEST | mark, 0).accept();
          in.apply(DELIVERED).replaceMark(MASK, mark, 0).accept();
          in.apply(ROUTED).replaceMark(MASK, mark, 0).accept();
        });
    return chains.stream().sorted().toList();
  }

  public boolean hasWritten(Family family) {
    return written.containsKey(family);
  }

  /** Deletes the table of a family, if it is there. */
  public void remove(Family family) throws IOException {
    listing.remove(family);
    written.remove(family);
  }

  @Override
  public void close() {
    netlink.close();
  }
}
