package dev.starling.kube.write.rules;

/** The kinds of writes, in descending priority. */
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
