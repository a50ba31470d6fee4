package dev.starling.arpndp.wire;

import org.jspecify.annotations.Nullable;

/** The addresses of an Ethernet II header. */
public record Ethernet(MacAddress destination, MacAddress source) {
  /** Length of a header without a tag. */
  public static final int HEADER = 14;

  /** Length of the shortest frame, without its check sequence: shorter ones are padded. */
  public static final int SHORTEST = 60;

  /** Offset of the source in a frame. */
  public static final int SOURCE = 6;

  /** Offset of the destination in a frame. */
  public static final int DESTINATION = 0;

  public static final int ARP = 0x0806;

  public static final int IPV6 = 0x86dd;

  private static final int TYPE = 12;
  private static final int VLAN = 0x8100;
  private static final int VLAN_TAG = 4;
  private static final int VLAN_ID_MASK = 0xfff;

  /**
   * Returns why the header is invalid, or null. Frames of other VLANs are rejected here, because
   * the capture filter sees them untagged, and libpcap restores the tag only afterwards.
   */
  public static @Nullable Malformed faultOf(byte[] frame, int length) {
    if (length < HEADER) {
      return Malformed.TOO_SHORT;
    }
    if (Octets.u16(frame, TYPE) != VLAN) {
      return null;
    }
    if (length < HEADER + VLAN_TAG) {
      return Malformed.TOO_SHORT;
    }
    return (Octets.u16(frame, HEADER) & VLAN_ID_MASK) == 0 ? null : Malformed.VLAN_TAGGED;
  }

  /** The offset of the payload in a valid frame, after any VLAN tag. */
  public static int payloadOffset(byte[] frame) {
    return Octets.u16(frame, TYPE) == VLAN ? HEADER + VLAN_TAG : HEADER;
  }

  /** The EtherType of the payload at {@code payloadOffset}. */
  public static int typeAt(byte[] frame, int payloadOffset) {
    return Octets.u16(frame, payloadOffset - 2);
  }

  /** Writes a header without a tag. */
  public static void write(byte[] out, long destination, long source, int type) {
    Octets.put48(out, 0, destination);
    Octets.put48(out, SOURCE, source);
    Octets.put16(out, TYPE, type);
  }

  static Ethernet read(byte[] frame) {
    return new Ethernet(MacAddress.read(frame, 0), MacAddress.read(frame, SOURCE));
  }
}
