package dev.starling.kube.watch.cache;

import dev.starling.settings.files.AtomicFile;
import dev.starling.settings.files.BackgroundWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Makes the writers of the files that stand in for the API server when a speaker starts without it.
 *
 * <p>Each file is replaced atomically and durably, because it is needed most after a power failure.
 * It is written in the background and with pauses, so that a busy cluster neither waits for the
 * disk nor wears it out. Content over the size limit is not written, and the earlier file stays.
 */
public final class CacheWriter {
  /** How long the end of a speaker waits for one such file. */
  public static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

  /** Encoding a large cluster takes seconds in a Pod that gets little CPU time. */
  private static final Duration SLOW = Duration.ofSeconds(30);

  private CacheWriter() {}

  /** Writes the content. Returns false, and writes nothing, if it exceeds the limit. */
  @FunctionalInterface
  public interface Format<T> {
    boolean write(T content, OutputStream out, long bytesMax) throws IOException;
  }

  /**
   * Returns a writer that waits at least {@code pauseMillis} between two writes.
   *
   * @param content what the file holds, for the log
   */
  public static <T> BackgroundWriter<T> of(
      String content, Path file, long pauseMillis, long bytesMax, Format<T> format) {
    return new BackgroundWriter<>(
        content,
        file,
        new BackgroundWriter.Pace(Duration.ofMillis(pauseMillis), SLOW),
        value ->
            AtomicFile.replaceDurably(
                file,
                out -> {
                  if (!format.write(value, out, bytesMax)) {
                    throw new BackgroundWriter.TooLargeException(bytesMax);
                  }
                }));
  }
}
