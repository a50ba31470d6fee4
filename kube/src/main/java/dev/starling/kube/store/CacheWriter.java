package dev.starling.kube.store;

import dev.starling.kube.inputs.ApiStatus;
import dev.starling.settings.files.AtomicFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Replaces a file atomically with the latest content, readable by its owner only. */
public final class CacheWriter<T> implements AutoCloseable {
  private static final long CLOSE_MILLIS = 2_000;

  private final long bytesMax;
  private final Format<T> format;
  private final Logger log;
  private final Path file;
  private final long pauseMillis;
  private final Thread writer;
  private @Nullable T pending;
  private boolean closed;
  private boolean failing;

  /** Writes the content. Returns false, and writes nothing, if it exceeds the limit. */
  @FunctionalInterface
  public interface Format<T> {
    boolean write(T content, OutputStream out, long bytesMax) throws IOException;
  }

  /** Creates a writer that waits at least {@code pauseMillis} between two writes. */
  public CacheWriter(Path file, long pauseMillis, long bytesMax, Format<T> format, Logger log) {
    this.file = file.toAbsolutePath();
    this.pauseMillis = pauseMillis;
    this.bytesMax = bytesMax;
    this.format = format;
    this.log = log;
    writer = Thread.ofVirtual().name("kube-cache").unstarted(this::run);
  }

  public void start() {
    writer.start();
  }

  /** Queues the content in place of any pending one. Does not block. */
  public synchronized void offer(T content) {
    pending = content;
    notifyAll();
  }

  private void run() {
    try {
      for (T next = next(); next != null; next = next()) {
        write(next);
        pause();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for content. Returns null once the writer is closed and nothing is pending. */
  private synchronized @Nullable T next() throws InterruptedException {
    while (pending == null && !closed) {
      wait();
    }
    T next = pending;
    pending = null;
    return next;
  }

  /** Waits between two writes, unless the writer is closed. */
  private synchronized void pause() throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
    while (!closed && endNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
    }
  }

  private void write(T content) {
    try {
      replace(content);
      if (failing) {
        failing = false;
        log.info("writing {} works again", file);
      }
    } catch (IOException e) {
      if (!failing) {
        failing = true;
        log.warn("{} cannot be written: {}; the file is unchanged", file, reason(e));
      }
    }
  }

  private void replace(T content) throws IOException {
    AtomicFile.replaceDurably(
        file,
        out -> {
          if (!format.write(content, out, bytesMax)) {
            throw new IOException("more than " + bytesMax + " bytes");
          }
        });
  }

  private static String reason(IOException why) {
    return ApiStatus.oneLine(why.toString());
  }

  /** Writes the pending content, and stops the thread. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    try {
      writer.join(CLOSE_MILLIS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
