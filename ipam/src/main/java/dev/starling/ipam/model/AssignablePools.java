package dev.starling.ipam.model;

import java.util.Comparator;
import java.util.List;

/**
 * The pools that count.
 *
 * @param all in any order; sorted by name
 * @param fromSettings whether they are those of the settings, which reach each node at its own time
 */
public record AssignablePools(List<Pool> all, boolean fromSettings) {
  public static final AssignablePools NONE = new AssignablePools(List.of(), false);

  /** Sorts the pools. */
  public AssignablePools {
    all = all.stream().sorted(Comparator.comparing(Pool::name)).toList();
  }
}
