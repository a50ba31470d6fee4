package dev.starling.arpndp.wire;

/** Reads a solicitation into a record. The responder reads it in place, and allocates nothing. */
public final class Solicitations {
  private Solicitations() {}

  /** The solicitation in the first {@code length} bytes of {@code frame}. */
  public static Parsed<NeighborSolicitation> parse(byte[] frame, int length) {
    Malformed fault = NeighborSolicitation.faultOf(frame, Math.min(length, frame.length));
    if (fault != null) {
      return new Parsed.Bad<>(fault);
    }
    int ip = Ethernet.payloadOffset(frame);
    return new Parsed.Ok<>(
        new NeighborSolicitation(
            Ethernet.read(frame),
            IpAddresses.ipv6(frame, ip + Icmpv6.SOURCE),
            IpAddresses.ipv6(frame, ip + Icmpv6.DESTINATION),
            IpAddresses.ipv6(frame, ip + Icmpv6.TARGET),
            Icmpv6.options(frame, ip)));
  }
}
