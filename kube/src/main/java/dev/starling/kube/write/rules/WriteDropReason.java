package dev.starling.kube.write.rules;

/**
 * Why a write was never sent, or was given up. The metrics count the drops by reason, so that an
 * operator can tell a write that was no longer needed from one that is lost.
 */
public enum WriteDropReason {
  /** The state changed back before the write was sent. */
  REVERTED("reverted"),
  /** A newer write with the same key replaced it. */
  REPLACED("replaced"),
  /** The Event would be a repeat: this node already owned the Service before a restart. */
  KNOWN("known"),
  /** The Service was deleted. */
  SERVICE_GONE("service-gone"),
  /** The API server rejected the write. */
  REFUSED("refused"),
  /** The queue, or a table that feeds it, is full. */
  QUEUE_FULL("queue-full"),
  /** The speaker is shutting down. */
  CLOSED("closed");

  private final String text;

  WriteDropReason(String text) {
    this.text = text;
  }

  /** Returns the label value for metrics. */
  public String text() {
    return text;
  }
}
