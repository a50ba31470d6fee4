package dev.starling.netfilter;

import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The table that has the kernel answer echo requests for service IPs, by a DNAT to the node. It is
 * written as a {@link ForwardingTable} is. For one thread.
 *
 * <p>The kernel replies, so no flood reaches the speaker. Every node has the rules for every IP, so
 * a move writes nothing. Refused requests are counted and dropped before routing, which would send
 * ICMP redirects. Without a speaker, the IPs expire within five minutes plus the restart grace.
 */
public final class PingTable implements AutoCloseable {
  private static final String PREFIX = "starling_ping-";
  private static final String GENERATION = "ips-";
  private static final String RATES = "rates";
  private static final String SOURCES = "sources";
  private static final String ANSWER = "answer";

  private static final int SOURCE_RATE = 100;
  private static final int SOURCE_BURST = 200;
  private static final int SOURCES_MAX = 4_096;
  private static final Duration SOURCE_LIFETIME = Duration.ofSeconds(5);
  private static final int TOTAL_RATE = 2_000;

  /** An entry lasts 30 s by default, so single requests occupy at most 10,000. */
  private static final int FLOW_RATE = 300;

  private static final int FLOW_BURST = 1_000;

  /** A ping that began without the table has an entry without a DNAT in the default zone. */
  private static final short ZONE = 0x5374;

  private static final int BEFORE_CONNTRACK = -290;

  /** An operator's own DNAT of these requests comes first. */
  private static final int LATE_DNAT = -99;

  private static final int AFTER_DNAT = -90;

  public static final HostChange CHANGE = TableListing.tables(PREFIX, RATES, 1);

  private final NetlinkChannel netlink = NetlinkChannel.netfilter();
  private final TableListing listing;
  private final IntactCheck intact;
  private final Family family;
  private String written = GENERATION;

  public PingTable(String cluster, Family family) {
    this.family = family;
    listing = new TableListing(netlink, TableListing.nameOf(PREFIX, cluster));
    intact = new IntactCheck(listing::generation);
  }

  /**
   * Replaces the IPs. They expire after {@code lifetime}.
   *
   * @param sources who gets a reply from each IP; not empty
   * @param node an address of this host; without one, the request's link must have an address
   */
  public void write(
      Map<ServiceIp, Set<Subnet>> sources, @Nullable ServiceIp node, Duration lifetime)
      throws IOException {
    Set<String> formerSets = listing.sets(family);
    Set<String> formerChains = Set.copyOf(listing.chainsOfRules(family));
    String ips = GENERATION + Long.toHexString(System.nanoTime());
    String map = ips + "-ranges";
    var batch = new Batch(netlink, listing.name());
    batch.add(Batch.NEW_TABLE, family);
    addAnswers(batch, node);
    Sets.addIps(batch, family, ips, sources.keySet(), lifetime);
    addRanges(batch, map, sources);
    addHooks(batch, "remote", Batch.PREROUTING, ips, map);
    addHooks(batch, "local", Batch.OUTPUT, ips, map);
    batch.commit();
    written = ips;
    deleteFormer(batch, Batch.DELETE_SET, Batch.SET_NAME, formerSets);
    deleteFormer(batch, Batch.DELETE_CHAIN, Batch.CHAIN_NAME, formerChains);
    batch.commit();
  }

  private void addAnswers(Batch batch, @Nullable ServiceIp node) {
    Sets.addSources(batch, family, SOURCES, SOURCES_MAX, SOURCE_LIFETIME);
    Supplier<Rule> rates = emptyChain(batch, RATES);
    // A source's excess must not use up the total.
    rates.get().sourceExceeds(SOURCES, SOURCE_RATE, SOURCE_BURST).count().drop();
    rates.get().exceeds(TOTAL_RATE, TOTAL_RATE).count().drop();
    rates.get().setOriginalZone(ZONE).proceed();
    Supplier<Rule> answer = emptyChain(batch, ANSWER);
    answer.get().exceeds(FLOW_RATE, FLOW_BURST).count().drop();
    if (node == null) {
      answer.get().redirect();
    } else {
      answer.get().dnat(node);
    }
  }

  /** IPs with the same ranges share a chain. */
  private void addRanges(Batch batch, String map, Map<ServiceIp, Set<Subnet>> sources)
      throws IOException {
    Map<Set<Subnet>, String> chains = new HashMap<>();
    Map<ServiceFlows, String> byIp = new HashMap<>();
    for (var each : sources.entrySet()) {
      String chain = chains.get(each.getValue());
      if (chain == null) {
        chain = map + "-" + chains.size();
        chains.put(each.getValue(), chain);
        Supplier<Rule> rule = emptyChain(batch, chain);
        for (Subnet range : each.getValue()) {
          rule.get().from(range).goTo(RATES);
          batch.commitIfLarge();
        }
        rule.get().count().drop();
      }
      byIp.put(ServiceFlows.toAllPorts(each.getKey()), chain);
    }
    Maps.addChains(batch, family, map, /* byPort= */ false, byIp);
  }

  private void addHooks(Batch batch, String name, int hook, String ips, String map) {
    Function<String, Rule> request =
        in -> new Rule(batch, family, in).echoRequest().destinationIn(ips);
    batch.emptyHook(family, name + "-requests", hook, BEFORE_CONNTRACK);
    request.apply(name + "-requests").goToByDestination(map);
    batch.emptyHook(family, name + "-flows", "nat", hook, LATE_DNAT);
    request.apply(name + "-flows").goTo(ANSWER);
    // An invalid request gets no DNAT. Routing it would cause an ICMP redirect.
    batch.emptyHook(family, name + "-strays", hook, AFTER_DNAT);
    request.apply(name + "-strays").count().drop();
    if (family == Family.IPV6 && hook == Batch.PREROUTING) {
      // So would a client's unicast solicitation, which the speaker has captured by now. Only
      // br_netfilter calls this hook before the capture.
      Supplier<Rule> solicitation =
          () -> new Rule(batch, family, name + "-strays").neighbourSolicitation();
      solicitation.get().arrivesOnBridge().accept();
      solicitation.get().destinationIn(ips).drop();
    }
  }

  private Supplier<Rule> emptyChain(Batch batch, String chain) {
    batch.add(Batch.NEW_CHAIN, family).text(Batch.CHAIN_NAME, chain);
    batch.delete(Batch.DELETE_RULE, family).text(Batch.RULE_CHAIN, chain);
    return () -> new Rule(batch, family, chain);
  }

  private void deleteFormer(Batch batch, int type, int attribute, Set<String> names)
      throws IOException {
    for (String name : names) {
      if (name.startsWith(GENERATION)) {
        batch.commitIfLarge();
        batch.delete(type, family).text(attribute, name);
      }
    }
  }

  /** Whether the last write is in force, and not flushed or replaced by an older copy. */
  public boolean checkIntact() throws IOException {
    return intact.run(() -> listing.hasSet(family, written) && listing.rules(family, RATES) > 0);
  }

  /** Deletes the table, if it is there. */
  public void remove() throws IOException {
    listing.remove(family);
  }

  @Override
  public void close() {
    netlink.close();
  }
}
