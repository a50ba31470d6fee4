package dev.starling.core.absence.primary;

/**
 * A request of {@code starling move}.
 *
 * @param forced whether the host is to be promoted even if it may lack writes
 */
record Wish(String host, boolean forced) {
  static final Wish NONE = new Wish("", /* forced= */ false);

  boolean exists() {
    return !host.isEmpty();
  }
}
