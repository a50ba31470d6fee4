package dev.starling.speaker.config.assign;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * {@code kubernetes.assign}, {@code kubernetes.generateKey} and the allocator's fields of the
 * pools.
 *
 * @param pools has an entry for each of {@code kubernetes.pools}, by name
 */
public record AssignSettings(boolean assign, boolean generateKey, Map<String, PoolOptions> pools) {
  /** The settings of a file without the section {@code kubernetes}. */
  public static final AssignSettings OFF = new AssignSettings(false, false, Map.of());

  /** Copies the map. */
  public AssignSettings {
    pools = Map.copyOf(pools);
  }

  /** Returns the options of a pool; the defaults for an unknown one. */
  public PoolOptions of(String pool) {
    return pools.getOrDefault(pool, PoolOptions.DEFAULT);
  }

  /** Returns the keys that differ in {@code next} and that a reload cannot apply. */
  public List<String> restartNeeded(AssignSettings next) {
    List<String> keys = new ArrayList<>();
    if (assign != next.assign) {
      keys.add(AssignTable.ASSIGN.key());
    }
    if (generateKey != next.generateKey) {
      keys.add(AssignTable.GENERATE_KEY.key());
    }
    return keys;
  }
}
