package dev.starling.kube.watch.cache.codec;

import dev.starling.kube.model.AddressPool;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts a pool to and from its form in the cache file and in the Lease of accepted objects.
 *
 * <p>Those formats have no field for {@link AddressPool#definition}. They hold it among the
 * annotations, under a key with a space, which no object of the API can have. Speakers of an older
 * release read the same Lease during an upgrade, and look for it there. Without it, they would take
 * a pool's {@code serviceAllocation} for missing. {@code StoredFilesTest} reads their files.
 */
final class StoredPools {
  private static final String DEFINITION = "pool spec";

  private StoredPools() {}

  /** Returns the annotations to store for the pool. */
  static SortedMap<String, String> annotationsOf(AddressPool pool) {
    SortedMap<String, String> annotations = new TreeMap<>(pool.annotations());
    if (pool.definition() != null) {
      annotations.put(DEFINITION, pool.definition());
    }
    return annotations;
  }

  /** Returns the pool that was stored, from one that was read with all stored annotations. */
  static AddressPool restore(AddressPool read) {
    SortedMap<String, String> annotations = new TreeMap<>(read.annotations());
    String definition = annotations.remove(DEFINITION);
    return new AddressPool(read.name(), read.labels(), annotations, read.addresses(), definition);
  }
}
