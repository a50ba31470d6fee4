package dev.starling.chaos.kube.bench;

import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.Kubectl;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Sends requests to the lab's API server, from threads in its network namespace. kubectl would add
 * its start and its rate limit to each measured time.
 */
final class ApiClient {
  private static final int CONNECTIONS = 4;
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final ObjectMapper MAPPER = new ObjectMapper();

  /** A request with a JSON body. */
  record Request(String method, String path, String body) {}

  private final Namespace machine;
  private final String url;
  private final String token;
  private final SSLSocketFactory tls;

  ApiClient(ControlPlane plane, Namespace machine) {
    this.machine = machine;
    url = plane.url();
    tls = trusting(plane.authorityCertificate());
    Kubectl kubectl = plane.kubectl();
    kubectl.run("create", "serviceaccount", "bench");
    kubectl.run(
        "create",
        "clusterrolebinding",
        "bench",
        "--clusterrole=cluster-admin",
        "--serviceaccount=default:bench");
    token = plane.token("default", "bench");
  }

  /** Sends the requests over four connections, and returns when all have succeeded. */
  void send(List<Request> requests) {
    Queue<Request> waiting = new ConcurrentLinkedQueue<>(requests);
    AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    Runnable sender =
        () -> {
          try {
            for (Request next = waiting.poll(); next != null; next = waiting.poll()) {
              exchange(next);
            }
          } catch (IOException e) {
            failure.set(e);
            waiting.clear();
          }
        };
    List<Thread> senders =
        Stream.generate(() -> machine.start("api", sender))
            .limit(Math.min(CONNECTIONS, requests.size()))
            .toList();
    Patience.await(
        "the API server has answered",
        Duration.ofMinutes(3),
        () -> senders.stream().noneMatch(Thread::isAlive),
        () -> waiting.size() + " requests wait");
    IOException failed = failure.get();
    if (failed != null) {
      throw new LabException("a request has failed", failed);
    }
  }

  /** Passes each changed object of a collection to {@code listener}, until the server ends. */
  void watch(String path, Consumer<JsonNode> listener, Consumer<IOException> onFailure) {
    // Without a version the server waits for etcd's progress report, which an old etcd never sends.
    String query = "?watch=true&resourceVersion=0";
    InputStream events = machine.call(() -> open(path + query).getInputStream());
    machine.start(
        "watch",
        () -> {
          try (BufferedReader lines =
              new BufferedReader(new InputStreamReader(events, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
              listener.accept(MAPPER.readTree(line).path("object"));
            }
            onFailure.accept(new IOException("the server has ended the watch"));
          } catch (IOException e) {
            onFailure.accept(e);
          } catch (JacksonException e) {
            onFailure.accept(new IOException("an event is not JSON", e));
          }
        });
  }

  private void exchange(Request request) throws IOException {
    HttpsURLConnection connection = open(request.path());
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setRequestMethod(request.method());
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setDoOutput(true);
    try (OutputStream out = connection.getOutputStream()) {
      out.write(request.body().getBytes(StandardCharsets.UTF_8));
    }
    boolean refused = connection.getResponseCode() >= HttpsURLConnection.HTTP_BAD_REQUEST;
    try (InputStream in = refused ? connection.getErrorStream() : connection.getInputStream()) {
      // The connection is reused only if the answer has been read.
      String answer = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      if (refused) {
        throw new IOException(request.method() + " " + request.path() + ": " + answer);
      }
    }
  }

  private HttpsURLConnection open(String path) throws IOException {
    HttpsURLConnection connection =
        (HttpsURLConnection) URI.create(url + path).toURL().openConnection();
    connection.setSSLSocketFactory(tls);
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setRequestProperty("Accept", "application/json");
    connection.setRequestProperty("Authorization", "Bearer " + token);
    return connection;
  }

  private static SSLSocketFactory trusting(Path authority) {
    try (InputStream in = Files.newInputStream(authority)) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setCertificateEntry(
          "lab", CertificateFactory.getInstance("X.509").generateCertificate(in));
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (IOException | GeneralSecurityException e) {
      throw new LabException("cannot trust " + authority, e);
    }
  }
}
