package dev.starling.speaker.kube.inputs;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one instance of values that come again and again: the names of nodes, labels that are the
 * same on all of them. Remembers {@value #SLOTS} values. One that has come again keeps its place
 * for as long as anything refers to it, so no more than so many are ever in use without being
 * counted.
 */
@Internal
public final class Shared<T> {
  private static final int SLOTS = 1 << 13;

  private final List<@Nullable Slot<T>> slots = new ArrayList<>(Collections.nCopies(SLOTS, null));

  private static final class Slot<T> {
    private final WeakReference<T> value;
    private boolean again;

    Slot(T value) {
      this.value = new WeakReference<>(value);
    }
  }

  public Shared() {}

  /** The value itself, or an equal one from before. */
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

  /** Whether the instance has come more than once, so that it costs nothing but a reference. */
  boolean isShared(T instance) {
    Slot<T> slot = slots.get(index(instance));
    return slot != null && slot.again && slot.value.refersTo(instance);
  }

  private static int index(Object value) {
    int hash = value.hashCode();
    return (hash ^ (hash >>> 16)) & (SLOTS - 1);
  }
}
