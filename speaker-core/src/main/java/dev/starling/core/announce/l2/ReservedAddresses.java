package dev.starling.core.announce.l2;

import dev.starling.core.Silence;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The addresses of this node and of its default gateways, which it never serves as service IPs.
 * Answering for a router would take the segment off the network. The core refuses to claim them,
 * and the captures leave them out, so that a gateway stays a witness and raises no conflict.
 */
public final class ReservedAddresses {
  /**
   * A service IP that is not served on a link, because this node or its gateway has that address.
   */
  public record Withheld(String link, ServiceIp ip, Silence silence) {
    /** Returns the IP and the link, as the log and the status name them. */
    public String what() {
      return ip.text() + " on " + link;
    }

    /** Returns the reason, as the log, the status and the metrics spell it. */
    public String reason() {
      return silence == Silence.IP_OF_GATEWAY ? "ipOfGateway" : "ipOfLink";
    }
  }

  /** A cached result of {@link #filter}, because a link may have thousands of IPs. */
  private record Filtered(
      LinkAddresses input, SortedMap<ServiceIp, Silence> removed, LinkAddresses result) {}

  private final SortedMap<String, Filtered> filtered = new TreeMap<>();
  private SortedMap<ServiceIp, Silence> addresses = Collections.emptySortedMap();

  /** Replaces the addresses, and returns whether they have changed. */
  public boolean update(
      LinkPolicy policy, Collection<InetAddress> gateways, Collection<InetAddress> own) {
    SortedMap<ServiceIp, Silence> next = new TreeMap<>();
    if (policy.reservesHostAddresses()) {
      own.forEach(address -> next.put(new ServiceIp(address), Silence.IP_OF_LINK));
      gateways.forEach(address -> next.put(new ServiceIp(address), Silence.IP_OF_GATEWAY));
    }
    boolean changed = !next.equals(addresses);
    addresses = Collections.unmodifiableSortedMap(next);
    return changed;
  }

  public SortedMap<ServiceIp, Silence> addresses() {
    return addresses;
  }

  /** Returns the IPs of a link without the reserved ones. */
  public LinkAddresses filter(String link, LinkAddresses input) {
    SortedMap<ServiceIp, Silence> removed = new TreeMap<>(addresses);
    removed.keySet().retainAll(input.ips());
    if (removed.isEmpty()) {
      filtered.remove(link);
      return input;
    }
    Filtered known = filtered.get(link);
    if (known != null && known.input.equals(input) && known.removed.equals(removed)) {
      return known.result;
    }
    var result =
        new LinkAddresses(
            without(input.ips(), removed.keySet()),
            without(input.ownable(), removed.keySet()),
            input.general());
    filtered.put(link, new Filtered(input, removed, result));
    return result;
  }

  /** Forgets a link that is closed. */
  public void forget(String link) {
    filtered.remove(link);
  }

  /** Returns what {@link #filter} last removed from each link. */
  public List<Withheld> withheld() {
    List<Withheld> all = new ArrayList<>();
    filtered.forEach(
        (link, each) -> each.removed.forEach((ip, why) -> all.add(new Withheld(link, ip, why))));
    return List.copyOf(all);
  }

  private static SortedSet<ServiceIp> without(SortedSet<ServiceIp> ips, Set<ServiceIp> removed) {
    SortedSet<ServiceIp> left = new TreeSet<>(ips);
    left.removeAll(removed);
    return left;
  }
}
