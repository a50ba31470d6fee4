package dev.starling.core;

/** The overall state of a speaker, as the log, the metrics and the status show it. */
public enum SpeakerState {
  /** The speaker waits to learn which peers run, and claims nothing. */
  SETTLING,
  /** The speaker may claim the IPs that it wins. */
  ACTIVE,
  /** The speaker has heard a larger group, and yields to it until the two have merged. */
  YIELDING,
  /**
   * The speaker is alone although peers are expected, and its witness is silent, so its own link
   * may be at fault. It serves only the IPs for which the reply of another neighbour is enough.
   */
  ISOLATED,
  /** The speaker has no lease: it was paused, or its observers do not hear it. */
  LOCAL_STALL,
  /** The speaker hands its IPs over and claims no new ones. */
  DRAINING
}
