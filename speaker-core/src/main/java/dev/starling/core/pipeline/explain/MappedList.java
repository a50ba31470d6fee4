package dev.starling.core.pipeline.explain;

import java.util.AbstractList;
import java.util.List;
import java.util.function.Function;

/** A list that makes each element when it is read, and keeps none. */
public final class MappedList<S, T> extends AbstractList<T> {
  private final List<S> sources;
  private final Function<S, T> mapping;

  public MappedList(List<S> sources, Function<S, T> mapping) {
    this.sources = sources;
    this.mapping = mapping;
  }

  @Override
  public T get(int index) {
    return mapping.apply(sources.get(index));
  }

  @Override
  public int size() {
    return sources.size();
  }
}
