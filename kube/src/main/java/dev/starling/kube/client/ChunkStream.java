package dev.starling.kube.client;

import io.fabric8.kubernetes.client.http.AsyncBody;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the HTTP client's callbacks into an {@code InputStream}, from which one thread parses a
 * response while it arrives.
 *
 * <p>A list of thousands of Nodes can be larger than the speaker's heap, and may arrive faster than
 * it is parsed. So the stream requests the next chunk only when the last one has been read. Without
 * that, the unread chunks would fill the heap.
 *
 * <p>No read blocks forever. It fails after a silence, after the time for the whole response, or
 * when the connection is declared dead. A truncated body fails too, so that it cannot pass for a
 * complete one. {@code ApiConnectionIT.whatIsSilentForTooLongOrTakesTooLongIsAnError} shows the
 * timeouts.
 */
final class ChunkStream extends InputStream {
  private static final List<ByteBuffer> END = List.of();

  private final long silenceMillis;
  private final long wholeMillis;
  private final long beginNanos = System.nanoTime();

  /** Holds at most one chunk of data. An empty chunk marks the end. */
  private final BlockingQueue<List<ByteBuffer>> arrived = new LinkedBlockingQueue<>();

  private final Deque<ByteBuffer> unread = new ArrayDeque<>();
  private volatile @Nullable AsyncBody body;
  private volatile @Nullable Throwable failure;
  private final CompletableFuture<IOException> aborted = new CompletableFuture<>();
  private volatile Runnable closing = () -> {};
  private boolean ended;

  ChunkStream(long silenceMillis) {
    this(silenceMillis, 0);
  }

  /** {@code wholeMillis} is the timeout for the whole body; 0 for none. */
  ChunkStream(long silenceMillis, long wholeMillis) {
    this.silenceMillis = silenceMillis;
    this.wholeMillis = wholeMillis;
  }

  void arrived(List<ByteBuffer> chunk, AsyncBody from) {
    if (!chunk.isEmpty()) {
      arrived.add(chunk);
    } else {
      from.consume();
    }
  }

  /** Makes the reader fail with {@code why}. Safe for any thread. */
  void abort(IOException why) {
    if (aborted.complete(why)) {
      arrived.add(END);
    }
  }

  void onAbort(Consumer<IOException> action) {
    var _ = aborted.thenAccept(action);
  }

  void onClose(Runnable action) {
    closing = action;
  }

  /** Attaches the body once the response headers have arrived. */
  void begin(AsyncBody of) {
    body = of;
    var _ =
        of.done()
            .whenComplete(
                (_, why) -> {
                  failure = why;
                  arrived.add(END);
                });
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    dropReadBuffers();
    while (unread.isEmpty()) {
      if (ended) {
        return -1;
      }
      await();
      dropReadBuffers();
    }
    ByteBuffer first = unread.getFirst();
    int count = Math.min(length, first.remaining());
    first.get(into, offset, count);
    return count;
  }

  private void dropReadBuffers() {
    while (!unread.isEmpty() && !unread.getFirst().hasRemaining()) {
      unread.removeFirst();
    }
  }

  private void await() throws IOException {
    AsyncBody from = body;
    if (from == null) {
      throw new IllegalStateException("read before the head of the answer");
    }
    from.consume();
    long leftMillis = leftMillis();
    List<ByteBuffer> chunk;
    try {
      chunk = arrived.poll(Math.min(silenceMillis, leftMillis), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("closed");
    }
    if (chunk == null) {
      throw leftMillis() > 0
          ? new SilentException(silenceMillis)
          : new IOException("the answer took more than " + wholeMillis + " ms");
    }
    if (chunk.isEmpty()) {
      ended = true;
      if (aborted.isDone()) {
        throw aborted.join();
      }
      Throwable why = failure;
      if (why != null) {
        throw new IOException("the response was truncated: " + ApiConnection.reason(why), why);
      }
    }
    unread.addAll(chunk);
  }

  /** Returns the time until the overall timeout; never negative. */
  private long leftMillis() {
    if (wholeMillis == 0) {
      return Long.MAX_VALUE;
    }
    long goneMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
    return Math.max(0, wholeMillis - goneMillis);
  }

  @Override
  public void close() {
    closing.run();
    AsyncBody from = body;
    if (from != null) {
      from.cancel();
    }
  }
}
