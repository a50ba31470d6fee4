package dev.starling.frr.model;

import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/**
 * One BGP session.
 *
 * @param name what an {@link Export} and the status call it; it never reaches FRR
 * @param localAs the AS that this peer sees; it may differ from that of the {@link Router}
 * @param multihop for iBGP, which crosses routers anyway, it affects only BFD
 * @param dualStack whether the session carries both address families, and not only its own
 */
public record Neighbor(
    String name,
    PeerAddress address,
    int port,
    RemoteAs remoteAs,
    long localAs,
    @Nullable ServiceIp source,
    Timers timers,
    @Nullable Password password,
    boolean multihop,
    boolean gracefulRestart,
    boolean dualStack,
    @Nullable BfdProfile bfd) {
  /** The TCP port of BGP. */
  public static final int PORT = 179;

  public Neighbor {
    NumberRanges.check("the peer's port", port, 1, NumberRanges.UNSIGNED_16_MAX);
    NumberRanges.checkAs("the local AS", localAs);

    if (source != null
        && address instanceof PeerAddress.Ip(ServiceIp ip)
        && ip.isIpv6() != source.isIpv6()) {
      throw new IllegalArgumentException(
          "the source " + source + " and the peer " + ip + " are of different address families");
    }
  }

  /** Returns the same session with this BFD profile, or without BFD. */
  public Neighbor withBfd(@Nullable BfdProfile profile) {
    return withBfd(profile, multihop);
  }

  /** The same, with another value of {@code multihop}. */
  public Neighbor withBfd(@Nullable BfdProfile profile, boolean far) {
    return new Neighbor(
        name,
        address,
        port,
        remoteAs,
        localAs,
        source,
        timers,
        password,
        far,
        gracefulRestart,
        dualStack,
        profile);
  }

  /** Whether the session is iBGP. */
  public boolean isInternal() {
    return remoteAs.isInternalTo(localAs);
  }

  /** Whether the session carries prefixes of this family. An unnumbered one carries both. */
  public boolean carries(boolean ipv6) {
    return dualStack || !(address instanceof PeerAddress.Ip(ServiceIp ip)) || ip.isIpv6() == ipv6;
  }
}
