package dev.starling.kube.watch.store;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ObjectList;
import dev.starling.kube.client.json.ReadFault;
import dev.starling.kube.model.ObjectName;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last known objects of one kind, within a limit of memory. A list and its watch fill it, and
 * each snapshot for planning is copied from the stores. Every call holds the lock that all stores
 * of a snapshot share.
 *
 * <p>Every speaker stores the same objects, so a mistake here strikes all nodes at once. The store
 * guards against three:
 *
 * <ul>
 *   <li>Too many objects would exhaust every speaker's heap. Those that do not fit are left out and
 *       counted, by the rules of {@link NamespaceQuotas}.
 *   <li>A repeated event could bring back an old state, or a deleted Service with its IP. So
 *       versions older than the store's own are ignored.
 *   <li>A proxy may answer a list from a stale or empty cache, which would release IPs. {@link
 *       #doubt} makes the watch hold such a list back for a while.
 * </ul>
 *
 * <p>A change of a field that is not kept signals nothing, and so causes no new plan. {@code
 * ObjectStoreTest} shows each rule.
 */
public final class ObjectStore<T> implements ObjectSink<T> {
  /** New objects must leave 1/RESERVE of the capacity free, so that cached objects can grow. */
  private static final int RESERVE = 4;

  private final long bytesMax;
  private final ReentrantLock lock;
  private final Condition changed;
  private final Function<T, @Nullable ObjectName> lackingUser;
  private NamespaceQuotas<Held<T>> objects;
  private boolean listed;
  private boolean absent;
  private boolean fresh;
  private final OmittedObjects leftOut;
  private final CapacityShortage shortage = new CapacityShortage();
  private Consumer<ObjectName> arrived = _ -> {};

  /** The highest resource version seen since the last list, inclusive. */
  private long newest = ApiObject.NO_PLACE;

  private interface Kept<T> {
    T object();

    long bytes();
  }

  private record Held<T>(long place, T object, long bytes) implements Kept<T> {}

  private record Read<T>(ApiObject<T> told, T object, long bytes) implements Kept<T> {}

  /**
   * Creates an empty store with a capacity of {@code bytesMax}.
   *
   * @param lackingUser returns the absent object that would use this one, such as the Service of a
   *     slice, or null if this one is in use. Called with the lock held
   */
  public ObjectStore(
      String kind,
      long bytesMax,
      Function<T, @Nullable ObjectName> lackingUser,
      ReentrantLock lock,
      Condition changed) {
    this.bytesMax = bytesMax;
    this.lackingUser = lackingUser;
    objects = emptyRoom();
    leftOut = new OmittedObjects(kind);
    this.lock = lock;
    this.changed = changed;
  }

  private <V extends Kept<T>> NamespaceQuotas<V> emptyRoom() {
    return new NamespaceQuotas<>(Kept::bytes, kept -> lackingUser.apply(kept.object()) == null);
  }

  /** Whether a list has completed, or the resource is known to be absent. */
  public boolean isListed() {
    return listed;
  }

  /** Whether the API server does not serve the resource. */
  public boolean isAbsent() {
    return absent;
  }

  public boolean isEmpty() {
    return objects.all().isEmpty();
  }

  public @Nullable T get(ObjectName name) {
    Held<T> held = objects.all().get(name);
    return held == null ? null : held.object;
  }

  public boolean has(ObjectName name) {
    return objects.all().containsKey(name);
  }

  /** Sets the listener for the names of newly cached objects. It runs with the lock held. */
  public void onArrival(Consumer<ObjectName> listener) {
    arrived = listener;
  }

  /** Records that {@code user} has appeared. It may need omitted objects, and so a relist. */
  public void userArrived(ObjectName user) {
    if (shortage.arrived(user)) {
      leftOut.logMissedBy(user);
    }
  }

  /** Whether anything has changed since the last call. */
  public boolean pollFresh() {
    boolean was = fresh;
    fresh = false;
    return was;
  }

  public void forEach(BiConsumer<ObjectName, T> each) {
    objects.all().forEach((name, held) -> each.accept(name, held.object));
  }

  @Override
  public int count() {
    return locked(() -> objects.all().size());
  }

  @Override
  public long dropped() {
    return locked(leftOut::count);
  }

  @Override
  public int leftOut() {
    return locked(leftOut::size);
  }

  private <R> R locked(Supplier<R> read) {
    lock.lock();
    try {
      return read.get();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean wantsList() {
    return locked(() -> shortage.isNeeded() || shortage.isRelieved());
  }

  /* Not for each that goes: in a large cluster some always do, and all would list all the time. */
  @Override
  public boolean wantsListSoon() {
    return locked(() -> shortage.isNeeded() || (shortage.isRelieved() && isHalfEmpty()));
  }

  private boolean isHalfEmpty() {
    return objects.bytes() < bytesMax / 2 && objects.all().size() < NamespaceQuotas.OBJECTS_MAX / 2;
  }

  @Override
  public Draft<T> listing() {
    lock.lock();
    try {
      leftOut.begin();
      shortage.listBegins();
      Gathered gathered = new Gathered();
      return new Draft<>(gathered::add, gathered::kept);
    } finally {
      lock.unlock();
    }
  }

  /** Collects a list. Unchanged objects reuse the cached instance, and need no capacity. */
  private final class Gathered {
    private final Map<ObjectName, ApiObject<T>> same = new TreeMap<>();
    private final NamespaceQuotas<Read<T>> other = emptyRoom();

    private void add(ApiObject<T> object) {
      lock.lock();
      try {
        Held<T> old = objects.all().get(object.name());
        if (old != null && old.object.equals(object.kept())) {
          same.put(object.name(), object.sharing(old.object));
        } else {
          T value = object.kept();
          admit(
              other, object, value == null ? null : new Read<>(object, value, object.bytes()), old);
        }
      } finally {
        lock.unlock();
      }
    }

    private List<ApiObject<T>> kept() {
      return Stream.concat(same.values().stream(), other.all().values().stream().map(Read::told))
          .toList();
    }
  }

  @Override
  public @Nullable String doubt(ObjectList<T> list) {
    lock.lock();
    try {
      if (!listed) {
        return null;
      }
      long place = ApiObject.placeOf(list.version());
      if (place != ApiObject.NO_PLACE && place < newest) {
        return OLDER;
      }
      boolean empty = list.objects().stream().allMatch(object -> object.kept() == null);
      return empty && !objects.all().isEmpty()
          ? "the API server lists none of the " + objects.all().size() + " that were known"
          : null;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void replaced(List<ApiObject<T>> list, String version) {
    lock.lock();
    try {
      Map<ObjectName, Held<T>> before = objects.all();
      NamespaceQuotas<Held<T>> after = emptyRoom();
      for (ApiObject<T> object : inOrderOfAdmission(list)) {
        Held<T> old = before.get(object.name());
        admit(after, object, held(object, old), old);
      }
      boolean same =
          listed
              && !absent
              && after.all().size() == before.size()
              && before.entrySet().stream()
                  .allMatch(old -> isSame(old.getValue(), after.all().get(old.getKey())));
      leftOut.end();
      shortage.listEnds();
      objects = after;
      after.all().keySet().stream().filter(name -> !before.containsKey(name)).forEach(arrived);
      newest = ApiObject.placeOf(version);
      listed = true;
      absent = false;
      if (!same) {
        signal();
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void absent() {
    lock.lock();
    try {
      if (!listed || !absent) {
        objects = emptyRoom();
        leftOut.begin();
        leftOut.end();
        listed = true;
        absent = true;
        shortage.listBegins();
        shortage.listEnds();
        newest = ApiObject.NO_PLACE;
        signal();
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void changed(ApiObject<T> object) {
    lock.lock();
    try {
      long place = ApiObject.placeOf(object.version());
      if (isOld(object.name(), place)) {
        return;
      }
      newest = Math.max(newest, place);
      Held<T> old = objects.all().get(object.name());
      int count = objects.all().size();
      long bytes = objects.bytes();
      admit(objects, object, held(object, old), old);
      if (objects.bytes() < bytes) {
        shortage.shrunk();
      }
      if (old == null && has(object.name())) {
        arrived.accept(object.name());
      }
      Held<T> now = objects.all().get(object.name());
      // Ignore changes of unused slices: Pod churn causes many, and no snapshot contains them.
      boolean matters = !isSame(old, now) && !(isUnused(old) && isUnused(now));
      if (matters || objects.all().size() != count) {
        signal();
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean isUnused(@Nullable Held<T> held) {
    return held != null && lackingUser.apply(held.object) != null;
  }

  @Override
  public void deleted(ApiObject<T> object) {
    lock.lock();
    try {
      long place = ApiObject.placeOf(object.version());
      if (isOld(object.name(), place)) {
        return;
      }
      newest = Math.max(newest, place);
      leftOut.forget(object.name());
      if (objects.all().containsKey(object.name())) {
        objects.remove(object.name());
        shortage.shrunk();
        signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Whether an event is a repeat. A watch delivers events in the order of their versions. */
  private boolean isOld(ObjectName name, long place) {
    if (place == ApiObject.NO_PLACE) {
      return false;
    }
    Held<T> held = objects.all().get(name);
    return place <= (held == null ? newest : held.place);
  }

  /**
   * Orders a list for admission: cached objects, then those that have grown, then new ones. Small
   * namespaces come first, so that a large one does not lose cached objects while keeping new ones.
   */
  private List<ApiObject<T>> inOrderOfAdmission(List<ApiObject<T>> list) {
    Map<String, Long> bytes = new HashMap<>();
    list.forEach(object -> bytes.merge(object.name().namespace(), object.bytes(), Long::sum));
    Comparator<ApiObject<T>> byRank =
        Comparator.comparingInt(object -> rank(objects.all().get(object.name()), object));
    return list.stream()
        .sorted(byRank.thenComparingLong(it -> bytes.getOrDefault(it.name().namespace(), 0L)))
        .toList();
  }

  private static <T> int rank(@Nullable Held<T> old, ApiObject<T> object) {
    if (old == null) {
      return 2;
    }
    return object.bytes() <= old.bytes ? 0 : 1;
  }

  private static <T> boolean isSame(@Nullable Held<T> one, @Nullable Held<T> other) {
    return Objects.equals(one == null ? null : one.object, other == null ? null : other.object);
  }

  /** Returns the cache entry that replaces {@code old}, or null if the object is not kept. */
  private static <T> @Nullable Held<T> held(ApiObject<T> object, @Nullable Held<T> old) {
    T value = object.kept();
    long place = ApiObject.placeOf(object.version());
    if (old != null && old.object.equals(value)) {
      return new Held<>(place, old.object, old.bytes);
    }
    return value == null ? null : new Held<>(place, value, object.bytes());
  }

  /** Stores {@code kept} in {@code room}, or records why the object is omitted. */
  private <V extends Kept<T>> void admit(
      NamespaceQuotas<V> room, ApiObject<T> object, @Nullable V kept, @Nullable Held<T> old) {
    leftOut.forget(object.name());
    ReadFault fault = object.fault();
    if (fault != null) {
      leftOut.add(object.name(), fault);
    }
    if (kept == null) {
      room.remove(object.name());
    } else if (!room.put(object.name(), kept, limit(object, old), this::crowdOut)) {
      crowdOut(object.name(), kept);
    }
  }

  /** A cached object that has not grown always fits, so a full store keeps what it announces. */
  private long limit(ApiObject<T> object, @Nullable Held<T> old) {
    if (old == null) {
      return bytesMax - bytesMax / RESERVE;
    }
    return object.bytes() <= old.bytes ? Long.MAX_VALUE : bytesMax;
  }

  /** Records an object that did not fit. An unused one is neither counted nor logged. */
  private void crowdOut(ObjectName name, Kept<T> kept) {
    ObjectName user = lackingUser.apply(kept.object());
    if (user == null) {
      shortage.leftOut();
      leftOut.add(name, ReadFault.NO_ROOM);
    } else {
      shortage.leftOutUntil(user);
    }
  }

  private void signal() {
    fresh = true;
    changed.signalAll();
  }
}
