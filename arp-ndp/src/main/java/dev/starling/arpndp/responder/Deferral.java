package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Set;

/**
 * The service IPs that a responder does not defend against the probes of peer speakers. A probe
 * without a routable source address is answered: its sender is in no better state. Immutable; a
 * look-up allocates nothing.
 */
public final class Deferral {
  /** Answers every probe. */
  public static final Deferral NONE = new Deferral(Set.of(), Set.of(), Set.of());

  /** The first ten bits of fe80::/10. */
  private static final long LINK_LOCAL = 0x3fa;

  private final AddressIndex ips;
  private final AddressIndex speakers;
  private final long[] macs;

  /** Creates a deferral to the peers with these MAC or IP addresses. */
  public Deferral(Set<InetAddress> ips, Set<MacAddress> macs, Set<InetAddress> speakers) {
    this.ips = new AddressIndex(ips.toArray(InetAddress[]::new));
    this.speakers = new AddressIndex(speakers.toArray(InetAddress[]::new));
    this.macs = macs.stream().mapToLong(MacAddress::value).sorted().toArray();
  }

  /** Whether {@code ip} is deferred. */
  public boolean has(InetAddress ip) {
    return ips.find(ip) != AddressIndex.ABSENT;
  }

  boolean ignoresArp(long senderMac, int senderIp, int targetIp) {
    return ips.find(targetIp) != AddressIndex.ABSENT
        && senderIp != 0
        && (isPeer(senderMac) || speakers.find(senderIp) != AddressIndex.ABSENT);
  }

  boolean ignoresSolicitation(
      long senderMac, long senderHigh, long senderLow, long targetHigh, long targetLow) {
    return ips.find(targetHigh, targetLow) != AddressIndex.ABSENT
        && senderHigh != 0
        && senderHigh >>> 54 != LINK_LOCAL
        && (isPeer(senderMac) || speakers.find(senderHigh, senderLow) != AddressIndex.ABSENT);
  }

  private boolean isPeer(long mac) {
    return Arrays.binarySearch(macs, mac) >= 0;
  }
}
