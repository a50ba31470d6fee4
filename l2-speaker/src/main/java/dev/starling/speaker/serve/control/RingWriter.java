package dev.starling.speaker.serve.control;

import dev.starling.core.connections.requests.RingMemory;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the {@link RingFile} on a thread that exists only while there is work. */
final class RingWriter {
  private static final Logger LOG = LoggerFactory.getLogger(RingWriter.class);
  private static final long CLOSE_MILLIS = 500;

  private final RingFile file;

  /** A newer memory replaces one that still waits. */
  private final ExecutorService thread =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(1),
          Thread.ofPlatform().daemon().name("ring-file").factory(),
          new ThreadPoolExecutor.DiscardOldestPolicy());

  private volatile boolean failing;

  RingWriter(RingFile file) {
    this.file = file;
  }

  /** Returns what the previous speaker stored. A damaged file counts as none. */
  RingMemory load() {
    try {
      return file.load();
    } catch (IOException e) {
      LOG.warn("ignoring the holders of connections in {}: {}", file.path(), Control.cause(e));
      return RingMemory.NONE;
    }
  }

  /** Hands a memory over. It never blocks. */
  void store(RingMemory memory) {
    thread.execute(() -> write(memory));
  }

  private void write(RingMemory memory) {
    try {
      file.save(memory);
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn(
            "cannot store the holders of connections in {}: {}", file.path(), Control.cause(e));
      }
      failing = true;
    }
  }

  void close() throws InterruptedException {
    thread.shutdown();
    if (!thread.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
      LOG.warn("{} was not written in time", file.path());
    }
  }
}
