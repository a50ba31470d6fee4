package dev.starling.arpndp.pcap;

/** The outcome of opening a link. */
public sealed interface OpenResult {
  record Opened(PcapLink link) implements OpenResult {}

  /** The link could not be opened; {@code detail} is the error message. */
  record Refused(Reason reason, String detail) implements OpenResult {}

  /** Why a link could not be opened. */
  enum Reason {
    /** Absent, down, without a MAC address, a port of another interface, or without ARP. */
    NOT_USABLE,
    /** The capability CAP_NET_RAW is missing. */
    NOT_PERMITTED,
    /** libpcap is missing or cannot be loaded. */
    NO_LIBRARY,
    NOT_ETHERNET,
    /** Any other failure; the caller should retry after a delay. */
    FAILED
  }
}
