package dev.starling.speaker.apps.exec;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/**
 * The pipe that takes a program's output, of which it keeps the end. The JDK's own pipe will not
 * do: when the program exits, the JDK copies into the heap whatever a background process writes.
 */
final class Output implements AutoCloseable {
  private static final int KEPT_BYTES = 300;
  private static final int PIPE_BYTES = 65_536;
  private static final Semaphore DISCARDING = new Semaphore(16);

  private final byte[] buffer = new byte[4_096];
  private final byte[] tail = new byte[KEPT_BYTES];
  private final FileInputStream in;
  private final int writeEnd;
  private int length;
  private boolean outlives;

  Output() throws IOException {
    int[] ends = ProcessCalls.pipe();
    writeEnd = ends[1];
    try {
      in = new FileInputStream(file(ends[0]));
    } catch (IOException e) {
      ProcessCalls.close(writeEnd);
      throw e;
    } finally {
      ProcessCalls.close(ends[0]);
    }
  }

  private static File file(int descriptor) {
    return new File("/proc/self/fd/" + descriptor);
  }

  Redirect target() {
    return Redirect.appendTo(file(writeEnd));
  }

  /** Reads what has arrived, at most one full pipe, without blocking. Returns whether any had. */
  boolean drain() throws IOException {
    int total = 0;
    while (total < PIPE_BYTES && in.available() > 0) {
      int count = in.read(buffer);
      int added = Math.min(count, KEPT_BYTES);
      int kept = Math.min(length, KEPT_BYTES - added);
      System.arraycopy(tail, length - kept, tail, 0, kept);
      System.arraycopy(buffer, count - added, tail, kept, added);
      length = kept + added;
      total += count;
    }
    return total > 0;
  }

  /** Returns the end of the output as one line without control characters. */
  String text() {
    return new String(tail, 0, length, StandardCharsets.UTF_8)
        .replaceAll("[\\p{C}\\p{Z}]+", " ")
        .strip();
  }

  /** Keeps the pipe open after {@link #close}, so that SIGPIPE kills no background process. */
  void outlive() {
    outlives = true;
  }

  @Override
  public void close() throws IOException {
    ProcessCalls.close(writeEnd);
    if (outlives && DISCARDING.tryAcquire()) {
      Thread.ofPlatform().daemon().name("command-output").start(this::discard);
    } else {
      in.close();
    }
  }

  private void discard() {
    // The thread may have real-time priority, and the writer may never pause.
    try (in) {
      while (in.read(buffer) >= 0) {
        LockSupport.parkNanos(1_000_000);
      }
    } catch (IOException _) {
      // The pipe is closed either way.
    } finally {
      DISCARDING.release();
    }
  }
}
