package dev.starling.kube.client;

import dev.starling.kube.client.transport.Transport;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One HTTP client and its open requests, which over HTTP/2 share a TCP connection. Thread-safe.
 *
 * <p>When that connection dies in silence, each request on it would block until its own timeout,
 * which for a watch is over a minute. So this class records when the server last sent a byte, and
 * keeps every open request with its {@link Purpose}. {@link ConnectionMonitor} judges the
 * connection by the first, and aborts the requests through the second. {@code ConnectionMonitorIT}
 * shows that.
 */
final class ApiClient {
  enum Purpose {
    /** Costs little to restart, so it is aborted as soon as its connection is suspect. */
    WATCH,
    /** A list, get or write, which a slow server may still finish. */
    CALL,
    /** The periodic liveness check. */
    PING
  }

  private final Transport transport;
  private final Runnable heard;
  private final Map<ChunkStream, Purpose> open = new ConcurrentHashMap<>();
  private final long createdNanos = System.nanoTime();
  private volatile long heardNanos = createdNanos;

  /** {@code heard} runs after each change of {@link #heardNanos}. */
  ApiClient(Transport transport, Runnable heard) {
    this.transport = transport;
    this.heard = heard;
  }

  HttpClient http() {
    return transport.http();
  }

  /** Counts {@code stream} as open until it is closed. */
  void register(ChunkStream stream, Purpose purpose) {
    open.put(stream, purpose);
    stream.onClose(() -> open.remove(stream));
  }

  /** Returns the head of the response; {@code stream} is its body, and is closed on a failure. */
  HttpResponse<AsyncBody> send(HttpRequest request, ChunkStream stream, long waitMillis)
      throws IOException {
    try {
      CompletableFuture<HttpResponse<AsyncBody>> answer = start(request, stream);
      stream.onAbort(answer::completeExceptionally);
      HttpResponse<AsyncBody> response = await(answer, waitMillis);
      heardNanos = System.nanoTime();
      heard.run();
      stream.begin(response.body());
      return response;
    } catch (IOException | RuntimeException e) {
      stream.close();
      throw e;
    }
  }

  private CompletableFuture<HttpResponse<AsyncBody>> start(HttpRequest request, ChunkStream stream)
      throws IOException {
    try {
      return http()
          .consumeBytes(
              request,
              (chunk, body) -> {
                heardNanos = System.nanoTime();
                heard.run();
                stream.arrived(chunk, body);
              });
    } catch (IllegalArgumentException _) {
      throw unsendable();
    } catch (RuntimeException e) {
      // fabric8 throws if another thread has just closed this client, or if the kubeconfig, which
      // it rereads for a new token, has become unreadable. The caller's thread must survive both.
      throw new IOException(ApiConnection.reason(e), e);
    }
  }

  /** Omits the cause, because its message contains the token. */
  private static IOException unsendable() {
    return new IOException("the token contains a character that is invalid in an HTTP header");
  }

  private static HttpResponse<AsyncBody> await(
      CompletableFuture<HttpResponse<AsyncBody>> answer, long millis) throws IOException {
    try {
      return answer.get(millis, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IllegalArgumentException) {
        throw unsendable();
      }
      throw new IOException(ApiConnection.reason(e.getCause() == null ? e : e.getCause()), e);
    } catch (TimeoutException e) {
      answer.cancel(true);
      throw new IOException("no answer", e);
    } catch (InterruptedException e) {
      answer.cancel(true);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("closed");
    }
  }

  /** Returns when the server last sent anything, or else when this client was made. */
  long heardNanos() {
    return heardNanos;
  }

  boolean wasHeard() {
    return heardNanos != createdNanos;
  }

  /** Whether a request other than a ping is open. */
  boolean isInUse() {
    return open.containsValue(Purpose.WATCH) || open.containsValue(Purpose.CALL);
  }

  boolean isIdle() {
    return open.isEmpty();
  }

  void abortWatches(String why) {
    open.forEach(
        (stream, purpose) -> {
          if (purpose == Purpose.WATCH) {
            stream.abort(new DeadConnectionException(why));
          }
        });
  }

  /** Aborts all requests and closes the connections. */
  void close(String why) {
    open.keySet().forEach(stream -> stream.abort(new DeadConnectionException(why)));
    transport.close();
  }
}
