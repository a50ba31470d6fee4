package dev.starling.ipam.model;

import java.util.Comparator;
import java.util.List;

/**
 * The pools that count.
 *
 * @param all in any order; sorted by name
 * @param fromSettings whether they are those of the settings, which reach each node at its own time
 */
public record Pools(List<Pool> all, boolean fromSettings) {
  public static final Pools NONE = new Pools(List.of(), false);

  /** Sorts the pools. */
  public Pools {
    all = all.stream().sorted(Comparator.comparing(Pool::name)).toList();
  }
}
