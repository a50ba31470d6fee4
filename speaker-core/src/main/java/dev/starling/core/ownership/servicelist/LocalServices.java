package dev.starling.core.ownership.servicelist;

import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.IpRanking;
import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.election.Terms;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The services of this node's file, reduced to ranges of consecutive IPs and digests. Immutable.
 *
 * <p>Each host tells its peers which IPs its file lets it own, so that none is elected for an IP
 * that it does not know. A list of thousands of single IPs would not fit into a description, so
 * this class merges neighbours with equal settings. The digest lets a peer with the same file skip
 * the comparison.
 */
final class LocalServices {
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /** A range, and the links that it needs on this node; none if the node is not listed. */
  private record Entry(ServiceList.Range range, SortedSet<String> links) {}

  /** The digests of the settings {@code nodes} and {@code interfaces}. */
  record Digests(int nodes, int links) {
    static Digests of(ServicePlan service) {
      return switch (service.eligibility()) {
        case Eligibility.Anybody(Terms terms) ->
            new Digests(0, digestOf(service.asPublished(terms.links())));
        case Eligibility.Listed(SortedMap<String, Terms> nodes) -> {
          SortedSet<String> links = new TreeSet<>();
          nodes.values().forEach(terms -> links.addAll(terms.links()));
          yield new Digests(digestOf(nodes.keySet()), digestOf(service.asPublished(links)));
        }
      };
    }
  }

  private final SortedSet<String> expected;
  private final List<Entry> entries = new ArrayList<>();
  private final long digest;

  LocalServices(String node, SortedSet<String> expected, SortedMap<ServiceIp, IpRanking> rankings) {
    this.expected = expected;
    IdentityHashMap<ServicePlan, Digests> known = new IdentityHashMap<>();
    for (IpRanking ranking : rankings.values()) {
      ServicePlan service = ranking.service();
      Digests digests = known.computeIfAbsent(service, Digests::of);
      ServiceIp first = ranking.ip();
      if (!entries.isEmpty()
          && continues(entries.getLast().range, ranking.ip(), service, digests)) {
        first = entries.removeLast().range.first();
      }
      var range =
          new ServiceList.Range(
              first, ranking.ip(), false, service.unique(), digests.nodes, digests.links);
      entries.add(new Entry(range, service.linksOf(node)));
    }
    long hash = FNV_OFFSET;
    for (Entry entry : entries) {
      ServiceList.Range range = entry.range;
      hash = mix(mix(hash, range.first().text()), range.last().text());
      hash = mix(hash, range.unique() + " " + range.nodes() + " " + range.links());
    }
    digest = hash;
  }

  /** Returns the list for the peers, given the link names that this node can answer on. */
  ServiceList list(SortedSet<String> usableLinks) {
    List<ServiceList.Range> ranges =
        entries.stream()
            .limit(ServiceList.RANGES_MAX)
            .map(entry -> entry.range.withOwnable(!Collections.disjoint(entry.links, usableLinks)))
            .toList();
    return new ServiceList(
        digest, expected.size(), digestOf(expected), ranges.size() == entries.size(), ranges);
  }

  private static boolean continues(
      ServiceList.Range range, ServiceIp ip, ServicePlan service, Digests digests) {
    return range.unique() == service.unique()
        && range.nodes() == digests.nodes
        && range.links() == digests.links
        && ip.equals(successor(range.last()));
  }

  /** Returns the next address of the family; after the highest comes the lowest. */
  static ServiceIp successor(ServiceIp ip) {
    byte[] bytes = ip.address().getAddress();
    for (int i = bytes.length - 1; i >= 0; i--) {
      if (++bytes[i] != 0) {
        break;
      }
    }
    try {
      return new ServiceIp(InetAddress.getByAddress(bytes));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("the length is that of an address", e);
    }
  }

  private static int digestOf(Collection<String> names) {
    return Long.hashCode(mix(FNV_OFFSET, String.join("\n", names)));
  }

  /* FNV-1a. It detects mistakes, and need not resist forgery: the peers are authenticated. */
  private static long mix(long hash, String text) {
    long mixed = hash;
    for (byte each : (text + "\n").getBytes(StandardCharsets.UTF_8)) {
      mixed = (mixed ^ Byte.toUnsignedInt(each)) * FNV_PRIME;
    }
    return mixed;
  }
}
