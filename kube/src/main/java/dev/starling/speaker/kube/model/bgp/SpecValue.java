package dev.starling.speaker.kube.model.bgp;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A JSON value in the spec of an object. Unknown fields are kept, so that they can be named. */
public sealed interface SpecValue {
  record Text(String text) implements SpecValue {}

  record Whole(long number) implements SpecValue {}

  record Flag(boolean value) implements SpecValue {}

  record Items(List<SpecValue> items) implements SpecValue {
    public Items {
      items = List.copyOf(items);
    }
  }

  record Members(SortedMap<String, SpecValue> byName) implements SpecValue {
    public static final Members NONE = new Members(new TreeMap<>());

    public Members {
      byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
    }
  }

  /** A value that no field takes: a fraction, a huge number or a deep nesting. */
  record Other() implements SpecValue {}
}
