package dev.starling.kube.watch.cache.codec;

import dev.starling.kube.model.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** A cache file in memory. */
public final class CacheBytes {
  private CacheBytes() {}

  public static byte[] encode(Snapshot snapshot) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      if (!SnapshotCodec.write(snapshot, bytes, Integer.MAX_VALUE)) {
        throw new IllegalArgumentException("too large");
      }
    } catch (IOException e) {
      throw new IllegalStateException("nothing to fail in memory", e);
    }
    return bytes.toByteArray();
  }

  public static CacheContent decode(byte[] bytes) {
    try {
      return SnapshotCodec.decode(() -> new ByteArrayInputStream(bytes), Integer.MAX_VALUE);
    } catch (IOException e) {
      throw new IllegalStateException("nothing to fail in memory", e);
    }
  }
}
