package dev.starling.kube.client.json;

/**
 * Why an object that matters to the speaker is left out. A reader or a store sets it on the {@link
 * ApiObject}, in place of failing the whole list, so one bad or huge object does not hide the
 * others. A Service that is left out is not announced, and the log gives this reason for it.
 */
public enum ReadFault {
  /** The object has more than {@value ApiObject#LABELS_MAX} labels. */
  TOO_MANY_LABELS("has more than " + ApiObject.LABELS_MAX + " labels"),
  /** The reader failed on the object, or the object lacks required metadata. */
  UNREADABLE("cannot be read"),
  /** The cache for the object's kind is full. */
  NO_ROOM("has no room in the cache");

  private final String text;

  ReadFault(String text) {
    this.text = text;
  }

  /** Returns the phrase that follows the object's name in a message. */
  public String text() {
    return text;
  }
}
