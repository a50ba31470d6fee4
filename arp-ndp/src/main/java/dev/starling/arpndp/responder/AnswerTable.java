package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An immutable table of one link's MAC address, service IPs, owned IPs and witnesses. */
public final class AnswerTable {
  /** How many addresses a table holds, all kinds together. */
  public static final int LIMIT = 200_000;

  /** The initial table, which answers nothing. */
  public static final AnswerTable EMPTY = of(MacAddress.ZERO, List.of(), List.of());

  private static final byte SERVICE = 1;
  private static final byte OWNED = 2;
  private static final byte WITNESS = 4;

  private final MacAddress mac;
  private final long macValue;
  private final boolean router;
  private final InetAddress[] addresses;
  private final byte[] roles;
  private final AddressIndex index;

  /** For each address index, the MAC address to give in a proxy reply, or 0. */
  private final long @Nullable [] proxied;

  private AnswerTable(
      MacAddress mac,
      InetAddress[] addresses,
      byte[] roles,
      AddressIndex index,
      long @Nullable [] proxied,
      boolean router) {
    this.router = router;
    this.proxied = proxied;
    this.mac = mac;
    this.macValue = mac.value();
    this.addresses = addresses;
    this.roles = roles;
    this.index = index;
  }

  /**
   * A table that owns nothing yet.
   *
   * @param serviceIps every service IP that any speaker may announce on this link
   * @param witnesses addresses whose frames prove that the link works
   */
  public static AnswerTable of(
      MacAddress mac,
      Collection<? extends InetAddress> serviceIps,
      Collection<? extends InetAddress> witnesses) {
    Set<InetAddress> all = new LinkedHashSet<>(serviceIps);
    all.addAll(witnesses);
    if (all.size() > LIMIT) {
      throw new IllegalArgumentException("at most " + LIMIT + " addresses");
    }
    InetAddress[] addresses = all.toArray(InetAddress[]::new);
    AnswerTable blank =
        new AnswerTable(
            mac,
            addresses,
            new byte[addresses.length],
            new AddressIndex(addresses),
            /* proxied= */ null,
            /* router= */ false);
    blank.mark(serviceIps, SERVICE);
    blank.mark(witnesses, WITNESS);
    return blank;
  }

  /** Returns a copy that owns exactly these of its service IPs. Cheap: the index is shared. */
  public AnswerTable withOwned(Collection<? extends InetAddress> owned) {
    byte[] next = roles.clone();
    for (int i = 0; i < next.length; i++) {
      next[i] &= ~OWNED;
    }
    AnswerTable table = new AnswerTable(mac, addresses, next, index, proxied, router);
    for (InetAddress ip : owned) {
      int number = index.find(ip);
      if (number < 0 || (next[number] & SERVICE) == 0) {
        throw new IllegalArgumentException(
            ip.getHostAddress() + " is not a service IP of the link");
      }
    }
    table.mark(owned, OWNED);
    return table;
  }

  public AnswerTable withMac(MacAddress other) {
    return new AnswerTable(other, addresses, roles, index, proxied, router);
  }

  /** This table for a link that does or does not forward IPv6. */
  public AnswerTable withRouter(boolean forwards) {
    return new AnswerTable(mac, addresses, roles, index, proxied, forwards);
  }

  /** Returns a copy that proxies exactly these IPs, ignoring owned and non-service IPs. */
  public AnswerTable withProxied(Map<InetAddress, MacAddress> hosts) {
    if (hosts.isEmpty()) {
      return new AnswerTable(mac, addresses, roles, index, null, router);
    }
    long[] macs = new long[addresses.length];
    hosts.forEach(
        (ip, host) -> {
          int number = index.find(ip);
          if (isService(number)) {
            macs[number] = host.value();
          }
        });
    return new AnswerTable(mac, addresses, roles, index, macs, router);
  }

  /** Whether a request from the MAC address {@code asker} for this service IP is answered. */
  boolean answers(int number, long asker) {
    // A host is not told its own MAC address.
    return isOwned(number) || (proxied != null && proxied[number] != 0 && proxied[number] != asker);
  }

  /** Whether a request from {@code asker} for this IP gets a proxy reply. */
  boolean holds(int number, long asker) {
    return isService(number) && !isOwned(number) && answers(number, asker);
  }

  /** The MAC address that an answer for the service IP with this number names. */
  long macOf(int number) {
    return proxied == null || isOwned(number) ? macValue : proxied[number];
  }

  /**
   * Whether an advertisement has the Router flag. One in another host's name always has: a cleared
   * flag deletes a default route, and a set one creates none (RFC 4861 section 7.2.5).
   */
  boolean isRouter(int number) {
    return router || !isOwned(number);
  }

  private void mark(Collection<? extends InetAddress> which, byte role) {
    for (InetAddress address : which) {
      roles[index.find(address)] |= role;
    }
  }

  /** The link's MAC address, which every answer comes from. */
  public MacAddress mac() {
    return mac;
  }

  /** Whether {@code ip} is a service IP or a witness. */
  boolean names(InetAddress ip) {
    return index.find(ip) != AddressIndex.ABSENT;
  }

  long macValue() {
    return macValue;
  }

  /** The number of an IPv4 address, or {@link AddressIndex#ABSENT}. */
  int find(int ipv4) {
    return index.find(ipv4);
  }

  /** The number of an IPv6 address, or {@link AddressIndex#ABSENT}. */
  int find(long high, long low) {
    return index.find(high, low);
  }

  boolean isService(int number) {
    return number >= 0 && (roles[number] & SERVICE) != 0;
  }

  boolean isOwned(int number) {
    return number >= 0 && (roles[number] & OWNED) != 0;
  }

  boolean isWitness(int number) {
    return number >= 0 && (roles[number] & WITNESS) != 0;
  }

  InetAddress address(int number) {
    return addresses[number];
  }
}
