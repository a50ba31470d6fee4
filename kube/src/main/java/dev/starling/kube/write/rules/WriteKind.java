package dev.starling.kube.write.rules;

/**
 * The kinds of writes, in descending priority. Each kind needs its own permission, so each has its
 * own queue and retry delay: a missing CRD for the status objects holds up neither Events nor the
 * key.
 */
public enum WriteKind {
  /** {@code ServiceL2Status} and {@code ServiceBGPStatus} objects. */
  STATUS("status"),
  /** Events on Services. */
  EVENT("event"),
  /** The Secret with the key. */
  KEY("key");

  private final String text;

  WriteKind(String text) {
    this.text = text;
  }

  /** Returns the value for metrics and logs. */
  public String text() {
    return text;
  }
}
