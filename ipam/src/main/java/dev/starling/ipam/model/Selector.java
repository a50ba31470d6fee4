package dev.starling.ipam.model;

import java.util.SortedMap;

/** A label selector. Implementations are values: equal selectors are {@code equals}. */
public interface Selector {
  boolean matches(SortedMap<String, String> labels);
}
