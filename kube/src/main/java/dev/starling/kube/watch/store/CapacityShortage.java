package dev.starling.kube.watch.store;

import dev.starling.kube.model.ObjectName;
import java.util.BitSet;

/**
 * Tracks the objects that a store had no capacity for, and whether a new list could recover them.
 * Not thread-safe.
 *
 * <p>A watch sends an object again only when it changes. Suppose that a full store drops the
 * EndpointSlice of a {@code ClusterIP} Service, and later that Service becomes a load balancer. It
 * would seem to have no endpoints, and its IP would stay silent. So this class remembers the
 * <em>user</em> of each dropped object, here the Service, and asks for a list when that appears. It
 * also asks for one when memory is freed after an object in use was dropped.
 *
 * <p>The names themselves could fill the heap, so only one bit of each is kept. {@code
 * ObjectStoreTest} shows when a list is wanted.
 */
final class CapacityShortage {
  /** A 32 KB filter. With 10,000 entries, 1 in 25 new users causes a needless relist. */
  private static final int USER_BITS = 1 << 18;

  private Missing missing = new Missing();

  /** The omissions since the last list began. They replace {@link #missing} when it completes. */
  private Missing sinceListBegan = missing;

  private boolean relieved;

  private static final class Missing {
    /** The name hashes of the absent users of omitted objects, such as the Service of a slice. */
    private final BitSet users = new BitSet();

    /** Whether an object that is in use was omitted. */
    private boolean cramped;

    /** Whether one of {@link #users} has appeared. */
    private boolean needed;
  }

  void listBegins() {
    sinceListBegan = new Missing();
  }

  void listEnds() {
    missing = sinceListBegan;
    relieved = false;
  }

  /** Records that an object in use was omitted. */
  void leftOut() {
    missing.cramped = true;
    sinceListBegan.cramped = true;
  }

  /** Records that an object was omitted which is unused until {@code user} appears. */
  void leftOutUntil(ObjectName user) {
    missing.users.set(bit(user));
    sinceListBegan.users.set(bit(user));
  }

  /** Records that {@code user} has appeared, and returns whether that newly requires a relist. */
  boolean arrived(ObjectName user) {
    boolean before = missing.needed;
    missing.needed |= missing.users.get(bit(user));
    sinceListBegan.needed |= sinceListBegan.users.get(bit(user));
    return missing.needed && !before;
  }

  /** Records that the store has freed memory. */
  void shrunk() {
    relieved |= missing.cramped;
  }

  /** Whether memory was freed since an object in use was omitted. */
  boolean isRelieved() {
    return relieved;
  }

  /** Whether an omitted object may have come into use. */
  boolean isNeeded() {
    return missing.needed;
  }

  private static int bit(ObjectName user) {
    return Math.floorMod(user.hashCode(), USER_BITS);
  }
}
