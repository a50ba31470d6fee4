package dev.starling.speaker.kube.store;

import dev.starling.speaker.kube.inputs.ApiObject;
import dev.starling.speaker.kube.inputs.ObjectList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Receives the results of a list and watch. One thread calls it. */
public interface ObjectSink<T> {
  /** The doubt about a list whose version is behind what was known. */
  String OLDER = "the API server is back at an older state, as after a restore of etcd";

  /**
   * What is kept of a list until it is whole.
   *
   * @param add takes each object as it is read
   * @param kept tells those that were not left out
   */
  record Draft<T>(Consumer<ApiObject<T>> add, Supplier<List<ApiObject<T>>> kept) {}

  /** A list is being read from now on; {@link #replaced} tells if it was read to its end. */
  default Draft<T> listing() {
    List<ApiObject<T>> all = new ArrayList<>();
    return new Draft<>(all::add, () -> all.stream().filter(it -> it.fault() == null).toList());
  }

  /** Whether a list might bring what was left out: no watch tells of it again. */
  default boolean wantsList() {
    return false;
  }

  /** Whether that is so likely that a watch is worth ending for it. */
  default boolean wantsListSoon() {
    return false;
  }

  /** Why a list is unlikely to be true, or null if it may well be. */
  default @Nullable String doubt(ObjectList<T> list) {
    return null;
  }

  /** These are all objects that there are. */
  void replaced(List<ApiObject<T>> objects, String version);

  /** The server does not know the kind. */
  void absent();

  /** The object is new, or has changed. */
  void changed(ApiObject<T> object);

  /** The object is gone. */
  void deleted(ApiObject<T> object);

  /** How many are held. */
  int count();

  /** How often one was left out. */
  default long dropped() {
    return 0;
  }

  /** How many are left out now. */
  default int leftOut() {
    return 0;
  }
}
