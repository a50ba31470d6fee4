package dev.starling.arpndp.link;

/** Why a link carries no frames any more. */
public enum LinkEnd {
  /** Its owner closed it. */
  CLOSED,
  /** The interface was deleted or moved away. */
  GONE,
  /** The capture failed for another reason; the owner should reopen the link after a delay. */
  FAILED
}
