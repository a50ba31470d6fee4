package dev.starling.kube.watch.store;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ObjectList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives the results of a list and watch of one kind. One thread calls it.
 *
 * <p>The watch itself keeps no object, and knows only the protocol. So the sink decides what fits
 * into memory while a list is still being read, whether a complete list is plausible, and whether
 * another is needed. {@link ObjectStore} uses all of that; a sink for a few objects needs none of
 * the default methods.
 */
public interface ObjectSink<T> {
  /** The result of {@link #doubt} for a list older than the last known resource version. */
  String OLDER = "the API server is back at an older state, as after a restore of etcd";

  /**
   * Collects the objects of a list until it is complete.
   *
   * @param add receives each object as it is read
   * @param kept returns the objects that were not omitted
   */
  record Draft<T>(Consumer<ApiObject<T>> add, Supplier<List<ApiObject<T>>> kept) {}

  /** Begins a list. {@link #replaced} follows only if the list completes and is accepted. */
  default Draft<T> listing() {
    List<ApiObject<T>> all = new ArrayList<>();
    return new Draft<>(all::add, () -> all.stream().filter(it -> it.fault() == null).toList());
  }

  /** Whether a relist might recover omitted objects, which a watch does not resend. */
  default boolean wantsList() {
    return false;
  }

  /** Whether to end the watch and list again, to recover omitted objects. */
  default boolean wantsListSoon() {
    return false;
  }

  /** Returns why a list is implausible, or null. */
  default @Nullable String doubt(ObjectList<T> list) {
    return null;
  }

  /** Replaces all objects with the result of a list. */
  void replaced(List<ApiObject<T>> objects, String version);

  /** Records that the API server does not serve the resource. */
  void absent();

  /** The object is new, or has changed. */
  void changed(ApiObject<T> object);

  /** The object is gone. */
  void deleted(ApiObject<T> object);

  int count();

  /** Returns how often an object has been omitted. */
  default long dropped() {
    return 0;
  }

  /** Returns the number of objects that are omitted now. */
  default int leftOut() {
    return 0;
  }
}
