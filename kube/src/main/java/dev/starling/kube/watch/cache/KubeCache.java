package dev.starling.kube.watch.cache;

import dev.starling.kube.client.json.ApiStatus;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.watch.cache.codec.CacheContent;
import dev.starling.kube.watch.cache.codec.CacheFault;
import dev.starling.kube.watch.cache.codec.SnapshotCodec;
import dev.starling.kube.watch.store.HeapLimits;
import dev.starling.settings.files.BackgroundWriter;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;

/**
 * Saves the last snapshot in a file, so that a speaker can start without the API server.
 *
 * <p>Suppose that the control plane is down, and the speaker on n1 restarts. Without the file, it
 * would know neither its peers nor any IP until the API server returns. Writes are atomic, so a
 * crash leaves the earlier file. They run in the background and are rate-limited, so a slow disk
 * delays no plan. {@code KubeCacheIT} shows the writing and each kind of unusable file.
 */
public final class KubeCache implements AutoCloseable {
  /** The file size limit. A snapshot is smaller in the file than on the heap. */
  private static final long BYTES_MAX = HeapLimits.of64(32);

  private final BackgroundWriter<Snapshot> writer;

  public sealed interface Found {
    /** A snapshot, and when it was written. */
    record Good(Snapshot snapshot, Instant written) implements Found {}

    /** The file does not exist. */
    record Nothing() implements Found {}

    /** The file is corrupt, too large or of another format. */
    record Bad(CacheFault fault) implements Found {}

    /** A file that cannot be read. */
    record Unreadable(String why) implements Found {}
  }

  /** Creates a cache in an existing directory, with at least {@code pauseMillis} between writes. */
  public KubeCache(Path file, long pauseMillis) {
    writer = CacheWriter.of("the cache", file, pauseMillis, BYTES_MAX, SnapshotCodec::write);
  }

  /** Reads a cache file, and returns any failure as a result. */
  public static Found load(Path file) {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      Instant written = Files.getLastModifiedTime(file).toInstant();
      return switch (SnapshotCodec.decode(() -> from(channel), BYTES_MAX)) {
        case CacheContent.Good(Snapshot snapshot) -> new Found.Good(snapshot, written);
        case CacheContent.Bad(CacheFault fault) -> new Found.Bad(fault);
      };
    } catch (NoSuchFileException _) {
      return new Found.Nothing();
    } catch (IOException e) {
      return new Found.Unreadable(ApiStatus.oneLine(e.toString()));
    }
  }

  /** Rewinds the open file, so that both passes read the same one even if it is replaced. */
  private static InputStream from(FileChannel channel) throws IOException {
    InputStream in = Channels.newInputStream(channel.position(0));
    return new FilterInputStream(in) {
      @Override
      public void close() {
        // The channel stays open for the second pass.
      }
    };
  }

  public BackgroundWriter<?> writer() {
    return writer;
  }

  /** Queues the snapshot in place of any pending one. Does not block. */
  public void offer(Snapshot snapshot) {
    writer.store(snapshot);
  }

  /** Writes the pending snapshot, and stops the writer. */
  @Override
  public void close() {
    writer.close(CacheWriter.CLOSE_LIMIT);
  }
}
