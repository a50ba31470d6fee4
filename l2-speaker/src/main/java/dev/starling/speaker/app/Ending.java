package dev.starling.speaker.app;

/** How a speaker was asked to end. */
enum Ending {
  /** No speaker may follow on this node, so the IPs move. */
  STOP,
  /** Another speaker follows. */
  RESTART,
  /** SIGTERM: a stop on a host. A Pod gets it in both cases, so the cluster must tell. */
  TERMINATE
}
