package dev.starling.speaker.apps.hooks;

import dev.starling.core.health.PrivateText;
import dev.starling.core.health.StateChange;
import dev.starling.core.health.WebhookQueue;
import dev.starling.election.ServiceIp;
import dev.starling.settings.host.WebhookFile;
import dev.starling.speaker.apps.exec.Exit;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Posts the changes of state to the webhooks, on a thread that lives while messages wait. */
final class Webhooks {
  private static final Logger LOG = LoggerFactory.getLogger("dev.starling.speaker");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int IPS_MAX = 100;

  /** The body of a call. Chat servers show {@code text}. */
  record Message(
      String text,
      String time,
      String service,
      String node,
      String oldState,
      String newState,
      String reason,
      String peer,
      List<String> ips) {

    static Message of(String node, String service, List<ServiceIp> ips, StateChange change) {
      String from = change.from().word();
      String to = change.to().word();
      return new Message(
          "%s on %s: %s -> %s (%s)".formatted(service, node, from, to, change.reason()),
          Instant.now().toString(),
          service,
          node,
          from,
          to,
          change.reason(),
          change.peer(),
          ips.stream().limit(IPS_MAX).map(ServiceIp::text).toList());
    }
  }

  private final WebhookQueue<Message> queue = new WebhookQueue<>();
  private final BiConsumer<Message, Exit> results;
  private boolean running;

  /** {@code results} hears the end of each call, without a lock. */
  Webhooks(BiConsumer<Message, Exit> results) {
    this.results = results;
  }

  /** Queues a message for the URL in {@code file}. Does not block. */
  synchronized void post(String file, Message message) {
    Message dropped = queue.add(file, message, System.nanoTime());
    if (dropped != null) {
      LOG.warn("too many messages wait for a webhook, so this is dropped: {}", dropped.text());
    }
    if (!running) {
      try {
        Thread.ofPlatform().daemon().name("webhook").start(this::run);
        running = true;
      } catch (OutOfMemoryError e) {
        LOG.warn("the webhook waits for the next change, because it gets no thread");
      }
    }
    notifyAll();
  }

  /** Tries each waiting message once more, until {@code endNanos}. */
  synchronized void stop(long endNanos) throws InterruptedException {
    queue.stop();
    notifyAll();
    while (running && endNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
    }
  }

  private void run() {
    try {
      for (var call = next(); call != null; call = next()) {
        Exit exit = send(call.webhook(), call.message());
        boolean delivered = exit.kind() == Exit.Kind.SUCCESS;
        String failed = ended(call, delivered) ? "will be repeated: " : "is given up: ";
        LOG.atLevel(delivered ? Level.INFO : Level.WARN)
            .log(
                "the webhook's message '{}' {}",
                call.message().text(),
                delivered ? "is delivered" : failed + exit.error().reveal());
        results.accept(call.message(), exit);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for the next call. Returns null if the thread has no more work. */
  private synchronized WebhookQueue.@Nullable Call<Message> next() throws InterruptedException {
    while (!queue.isEmpty()) {
      var call = queue.poll(System.nanoTime());
      if (call != null) {
        return call;
      }
      TimeUnit.NANOSECONDS.timedWait(this, queue.deadlineNanos() - System.nanoTime());
    }
    running = false;
    notifyAll();
    return null;
  }

  private synchronized boolean ended(WebhookQueue.Call<Message> call, boolean delivered) {
    return queue.ended(call, delivered, System.nanoTime());
  }

  /** Reads the file for each call, so that a new URL needs no reload. */
  private static Exit send(String file, Message message) throws InterruptedException {
    try {
      int status = exchange(request(WebhookFile.read(file), message));
      return status / 100 == 2
          ? new Exit(Exit.Kind.SUCCESS, "")
          : new Exit(Exit.Kind.EXIT_CODE, "HTTP status " + status);
    } catch (IOException e) {
      return new Exit(Exit.Kind.ABORTED, String.valueOf(e.getMessage()));
    } catch (TimeoutException _) {
      return new Exit(Exit.Kind.TIMEOUT, "no reply within " + TIMEOUT.toSeconds() + " s");
    } catch (ExecutionException e) {
      return new Exit(Exit.Kind.ABORTED, describe(e.getCause()));
    } catch (RuntimeException | OutOfMemoryError e) {
      // The client needs threads and descriptors, and a message is not worth an outage.
      return new Exit(Exit.Kind.ABORTED, describe(e));
    }
  }

  private static HttpRequest request(URI url, Message message) {
    var request =
        HttpRequest.newBuilder(url)
            .header("Content-Type", "application/json")
            .header("User-Agent", "starling")
            .POST(HttpRequest.BodyPublishers.ofByteArray(Json.bytes(message)));
    if (url.getUserInfo() != null) {
      byte[] login = url.getUserInfo().getBytes(StandardCharsets.UTF_8);
      request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }
    return request.build();
  }

  /** A client for each call leaves no thread or connection behind between rare messages. */
  private static int exchange(HttpRequest request)
      throws InterruptedException, ExecutionException, TimeoutException {
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    try {
      return client
          .sendAsync(request, HttpResponse.BodyHandlers.discarding())
          .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .statusCode();
    } finally {
      client.shutdownNow();
    }
  }

  /** The text of an exception may quote the URL, or what the server sent. */
  private static PrivateText describe(@Nullable Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof UnresolvedAddressException) {
        return PrivateText.plain("the host's name does not resolve");
      }
    }
    String text = String.valueOf(failure).replaceAll("\\p{C}", " ");
    String quote = text.substring(0, Math.min(text.length(), 300));
    return switch (failure) {
      case ConnectException _ -> PrivateText.plain("cannot connect");
      case SSLException _ -> PrivateText.quoting("TLS has failed", quote);
      case null, default -> PrivateText.quoting("the call has failed", quote);
    };
  }
}
