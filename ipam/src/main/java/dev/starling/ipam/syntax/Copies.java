package dev.starling.ipam.syntax;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Unmodifiable sorted copies, which iterate in the same order in every JVM. */
public final class Copies {
  private Copies() {}

  public static SortedSet<String> set(Collection<String> of) {
    return Collections.unmodifiableSortedSet(new TreeSet<>(of));
  }

  public static <K extends Comparable<K>, V> SortedMap<K, V> map(SortedMap<K, V> of) {
    return Collections.unmodifiableSortedMap(new TreeMap<>(of));
  }
}
