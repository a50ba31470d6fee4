package dev.starling.arpndp.link;

/** The outcome of sending a frame. */
public enum SendResult {
  /** The kernel accepted the frame, which does not prove that it was transmitted. */
  SENT,
  /** The interface is down. */
  DOWN,
  /** The interface is gone, or the link is closed. */
  GONE,
  /** Shorter than an Ethernet header, or longer than the link allows. */
  BAD_LENGTH,
  /** Any other refusal of the kernel, such as a full queue or, with some drivers, no carrier. */
  FAILED
}
