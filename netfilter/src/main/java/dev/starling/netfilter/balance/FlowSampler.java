package dev.starling.netfilter.balance;

import dev.starling.netfilter.Batch;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.Rule;
import dev.starling.netfilter.Sets;
import dev.starling.netfilter.TableListing;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The rules and sets of a {@link BalanceTable} that sample the clients' TCP handshakes. Replies
 * bypass the dividing host, but a client sends its ACK only after one. For one thread and family.
 */
final class FlowSampler {
  /** The flows that have sent a SYN. While the set is full, further flows are not sampled. */
  private static final String OPENED = BalanceSessions.PREFIX + "opened";

  /** The opened flows that have sent another segment. It must outlast them, and never be full. */
  private static final String CONTINUED = BalanceSessions.PREFIX + "continued";

  private static final int OPENED_MAX = 512;
  private static final Duration LIFETIME = Duration.ofSeconds(4);
  private static final HexFormat HEX = HexFormat.of();

  private final TableListing listing;
  private final Family family;
  private Set<String> known = Set.of();
  private Set<String> pending = Set.of();
  private long readNanos = System.nanoTime() - LIFETIME.toNanos();

  FlowSampler(TableListing listing, Family family) {
    this.listing = listing;
    this.family = family;
  }

  /** Creates the sets unless they exist. */
  static void addSets(Batch batch, Family family) {
    Sets.addFlows(batch, family, OPENED, OPENED_MAX, LIFETIME);
    Sets.addFlows(batch, family, CONTINUED, 8 * OPENED_MAX, LIFETIME.multipliedBy(2));
  }

  /** Samples the packets that this host divides, whose TTL is above {@code ttl}. */
  static void addRules(Supplier<Rule> rule, int ttl) {
    rule.get().opensConnection().ttlAbove(ttl).flow().update(OPENED).proceed();
    rule.get().tcpWithoutSyn().flow().in(OPENED).update(CONTINUED).proceed();
  }

  /** Returns the flows that were new at the last call. The time between is their deadline. */
  List<SampledFlow> read() throws IOException {
    long now = System.nanoTime();
    // After a long gap, a flow's age is unknown, and its record may have expired.
    boolean timely = now - readNanos < LIFETIME.toNanos();
    Set<String> opened = keys(OPENED);
    Set<String> due = timely ? pending : Set.of();
    Set<String> continued = due.isEmpty() ? Set.of() : keys(CONTINUED);
    pending = new HashSet<>(timely ? opened : Set.of());
    pending.removeAll(known);
    known = opened;
    readNanos = now;
    return due.stream()
        .map(key -> SampledFlow.of(family, HEX.parseHex(key), continued.contains(key)))
        .toList();
  }

  private Set<String> keys(String set) throws IOException {
    return listing.keys(family, set).stream().map(HEX::formatHex).collect(Collectors.toSet());
  }
}
