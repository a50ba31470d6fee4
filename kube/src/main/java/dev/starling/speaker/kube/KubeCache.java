package dev.starling.speaker.kube;

import dev.starling.speaker.kube.inputs.ApiStatus;
import dev.starling.speaker.kube.inputs.CacheContent;
import dev.starling.speaker.kube.inputs.CacheFault;
import dev.starling.speaker.kube.inputs.SnapshotCodec;
import dev.starling.speaker.kube.model.Snapshot;
import dev.starling.speaker.kube.store.CacheWriter;
import dev.starling.speaker.kube.store.HeapShare;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last snapshot in a file, for a start without the API server. Snapshots that come fast
 * are gathered: one file at once, the next after a pause. The file is replaced as a whole, and only
 * its owner can read it. A file that cannot be written is told once, and tried again with the next
 * snapshot.
 */
public final class KubeCache implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KubeCache.class);

  /** The largest file: what is known of a cluster takes more in the heap than in a file. */
  private static final long BYTES_MAX = HeapShare.of64(32);

  private final CacheWriter<Snapshot> writer;

  /** What a file turned out to be. */
  public sealed interface Found {
    /** A snapshot, and when it was written. */
    record Good(Snapshot snapshot, Instant written) implements Found {}

    /** There is none yet. */
    record Nothing() implements Found {}

    /** A file of no use. */
    record Bad(CacheFault fault) implements Found {}

    /** A file that cannot be read. */
    record Unreadable(String why) implements Found {}
  }

  /**
   * A cache in a folder that exists.
   *
   * @param pauseMillis at least between two writes
   */
  public KubeCache(Path file, long pauseMillis) {
    writer = new CacheWriter<>(file, pauseMillis, BYTES_MAX, SnapshotCodec::write, LOG);
  }

  /** Reads a file. */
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

  /** The file from its beginning on: the same one each time, whatever becomes of its name. */
  private static InputStream from(FileChannel channel) throws IOException {
    InputStream in = Channels.newInputStream(channel.position(0));
    return new FilterInputStream(in) {
      @Override
      public void close() {
        // It is read again.
      }
    };
  }

  /** Begins to write. */
  public void start() {
    writer.start();
  }

  /** The newest snapshot. Does not wait. */
  public void offer(Snapshot snapshot) {
    writer.offer(snapshot);
  }

  /** Writes what is pending, and ends. */
  @Override
  public void close() {
    writer.close();
  }
}
