package dev.starling.kube.watch.cache.codec;

import dev.starling.kube.model.Snapshot;

/** The result of decoding a cache file. */
public sealed interface CacheContent {
  record Good(Snapshot snapshot) implements CacheContent {}

  record Bad(CacheFault fault) implements CacheContent {}
}
