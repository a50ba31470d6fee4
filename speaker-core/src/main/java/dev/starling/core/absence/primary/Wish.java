package dev.starling.core.absence.primary;

/**
 * A request of {@code starling move}, that a certain host become the primary of a service.
 *
 * <p>The operator asks one speaker, but all members must choose the same host. That speaker
 * therefore declares the wish in its description, and each member's election puts the host first.
 * Without it the others would go on choosing the old primary. See {@code
 * PrimarySimTest.aMoveSwitchesOverAndStays}.
 *
 * @param forced whether the host is to be promoted even if it may lack writes
 */
record Wish(String host, boolean forced) {
  static final Wish NONE = new Wish("", /* forced= */ false);

  boolean exists() {
    return !host.isEmpty();
  }
}
