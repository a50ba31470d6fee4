package dev.starling.arpndp.responder;

/** How explicitly a frame claims an address. */
enum Statement {
  /** The address is only the frame's source, as when a host has it on its loopback interface. */
  NONE,
  /** An announcement, or a reply to another host. */
  PUBLIC,
  /** A reply to this link, which also proves that the sender receives this link's frames. */
  TO_US
}
