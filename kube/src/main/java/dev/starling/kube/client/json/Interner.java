package dev.starling.kube.client.json;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets equal values, such as node names and common labels, share one instance. The parser makes a
 * new string for each occurrence, so thousands of Services with the same labels would otherwise
 * hold thousands of copies in a small heap. Not thread-safe.
 *
 * <p>An object's author chooses those values, so a table of all of them could itself fill the heap.
 * This one has {@value #SLOTS} slots with weak references, and a value that finds its slot taken is
 * simply not shared. {@link Weight} counts a shared string as free. So a repeated value keeps its
 * slot while it is referenced: otherwise a user could make any number of strings free, by naming
 * each twice. See {@code LabelsTest.toNameEachTextTwiceDoesNotMakeThemFree}.
 */
public final class Interner<T> {
  private static final int SLOTS = 1 << 13;

  private final List<@Nullable Slot<T>> slots = new ArrayList<>(Collections.nCopies(SLOTS, null));

  private static final class Slot<T> {
    private final WeakReference<T> value;
    private boolean again;

    Slot(T value) {
      this.value = new WeakReference<>(value);
    }
  }

  public Interner() {}

  /** Returns an equal interned instance, or else {@code value} itself. */
  public T one(T value) {
    int index = index(value);
    Slot<T> slot = slots.get(index);
    T known = slot == null ? null : slot.value.get();
    if (slot != null && known != null && known.equals(value)) {
      slot.again = true;
      return known;
    }
    if (slot == null || known == null || !slot.again) {
      slots.set(index, new Slot<>(value));
    }
    return value;
  }

  /** Whether the instance is interned and has been reused, so that it costs only a reference. */
  public boolean isShared(T instance) {
    Slot<T> slot = slots.get(index(instance));
    return slot != null && slot.again && slot.value.refersTo(instance);
  }

  private static int index(Object value) {
    int hash = value.hashCode();
    return (hash ^ (hash >>> 16)) & (SLOTS - 1);
  }
}
