package dev.starling.speaker.kube.store;

import dev.starling.speaker.kube.model.ObjectName;
import java.util.BitSet;

/**
 * Tracks the objects that a store had no capacity for, and whether a new list could recover them; a
 * watch does not send them again. Not thread-safe.
 */
final class CapacityShortage {
  /** 32 KB. Where 10,000 are left out, one new user in 25 is taken for theirs: a list too many. */
  private static final int USER_BITS = 1 << 18;

  private Missing missing = new Missing();

  /** The same since the last list began, whole or not. */
  private Missing sinceListBegan = missing;

  private boolean relieved;

  private static final class Missing {
    /** The hashes of those who would use what was left out, and were not there. */
    private final BitSet users = new BitSet();

    /** Whether one that was in use is left out. */
    private boolean cramped;

    /** Whether one of those users has come. */
    private boolean needed;
  }

  /** A list begins, which tells anew of all that there are. */
  void listBegins() {
    sinceListBegan = new Missing();
  }

  /** The list has come to its end. */
  void listEnds() {
    missing = sinceListBegan;
    relieved = false;
  }

  /** An object that is in use has found no room. */
  void leftOut() {
    missing.cramped = true;
    sinceListBegan.cramped = true;
  }

  /** An object has found no room that is of no use without {@code user}. */
  void leftOutUntil(ObjectName user) {
    missing.users.set(bit(user));
    sinceListBegan.users.set(bit(user));
  }

  /** {@code user} is there from now on; true if that is what makes a list needed. */
  boolean arrived(ObjectName user) {
    boolean before = missing.needed;
    missing.needed |= missing.users.get(bit(user));
    sinceListBegan.needed |= sinceListBegan.users.get(bit(user));
    return missing.needed && !before;
  }

  /** An object has gone, or shrunk. */
  void shrunk() {
    relieved |= missing.cramped;
  }

  /** Whether there may be room now for one that is in use. */
  boolean isRelieved() {
    return relieved;
  }

  /** Whether one that was left out may have come into use. */
  boolean isNeeded() {
    return missing.needed;
  }

  private static int bit(ObjectName user) {
    return Math.floorMod(user.hashCode(), USER_BITS);
  }
}
