package dev.starling.core.announce.l2;

import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The service IPs of one link.
 *
 * @param ips the IPs that any speaker may announce on it
 * @param ownable those of them that this node may own
 * @param general whether services that name no link use it
 */
public record LinkAddresses(
    SortedSet<ServiceIp> ips, SortedSet<ServiceIp> ownable, boolean general) {

  /** A link without service IPs. */
  public static final LinkAddresses NONE =
      new LinkAddresses(new TreeSet<>(), new TreeSet<>(), false);

  /** Copies the sets. */
  public LinkAddresses {
    ips = Collections.unmodifiableSortedSet(new TreeSet<>(ips));
    ownable = Collections.unmodifiableSortedSet(new TreeSet<>(ownable));
  }
}
