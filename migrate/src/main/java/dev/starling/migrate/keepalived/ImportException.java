package dev.starling.migrate.keepalived;

/** The files cannot be converted. The message names the place, the cause and the remedy. */
public final class ImportException extends RuntimeException {
  private final boolean unreadable;

  ImportException(Place place, String message) {
    this(place + ": " + message, false);
  }

  ImportException(String message, boolean unreadable) {
    super(Text.printable(message));
    this.unreadable = unreadable;
  }

  /** Whether a file could not be read, as opposed to a fault in its content. */
  public boolean unreadable() {
    return unreadable;
  }
}
