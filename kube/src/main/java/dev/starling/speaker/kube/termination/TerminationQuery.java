package dev.starling.speaker.kube.termination;

import com.fasterxml.jackson.core.JsonParser;
import dev.starling.speaker.kube.ApiConnection;
import dev.starling.speaker.kube.ApiRequests;
import dev.starling.speaker.kube.KubeResource;
import dev.starling.speaker.kube.inputs.Json;
import dev.starling.speaker.kube.writer.JsonFields;
import dev.starling.speaker.kube.writes.OwnerPod;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads the objects that {@link Termination} decides on. It asks the API server, because the
 * watches may be behind the signal. Lists by name need no right beyond those of the watches.
 */
public final class TerminationQuery {
  /** Leaves time for a handover within the Pod's termination grace period of 10 s. */
  public static final Duration LIMIT = Duration.ofSeconds(2);

  /** Sends a GET request, and returns the body of a successful answer. */
  interface Server {
    InputStream get(String path) throws IOException;
  }

  private final Server server;
  private final String namespace;
  private final OwnerPod pod;
  private final String node;

  public TerminationQuery(ApiRequests requests, String namespace, OwnerPod pod, String node) {
    this(
        (Server) path -> requests.open(ApiRequests.get(path), LIMIT.toMillis()),
        namespace,
        pod,
        node);
  }

  TerminationQuery(Server server, String namespace, OwnerPod pod, String node) {
    this.server = server;
    this.namespace = KubeResource.encode(namespace);
    this.pod = pod;
    this.node = node;
  }

  /** Returns within {@code limit}, with a stop if the API server has not answered. */
  public Termination ask(Duration limit) throws InterruptedException {
    FutureTask<Termination> task = new FutureTask<>(this::decide);
    Thread.ofPlatform().daemon().name("kube-termination").start(task);
    try {
      return task.get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      return Termination.stop("cannot ask the API server: " + ApiConnection.reason(e));
    } catch (TimeoutException _) {
      return Termination.stop("the API server did not answer in " + limit.toMillis() + " ms");
    } finally {
      task.cancel(true);
    }
  }

  private Termination decide() throws IOException {
    JsonFields own = named("/api/v1/namespaces/" + namespace + "/pods", pod.name());
    Optional<JsonFields> owner = Termination.daemonSetOf(own);
    JsonFields daemonSet =
        owner.isPresent() && Termination.isDeleted(own)
            ? named(
                "/apis/apps/v1/namespaces/" + namespace + "/daemonsets", owner.get().text("name"))
            : JsonFields.NONE;
    // The Node comes last, which gives a kubelet that shuts down the most time to report it.
    return Termination.of(pod.uid(), own, named("/api/v1/nodes", node), daemonSet);
  }

  private JsonFields named(String collection, String name) throws IOException {
    String path = collection + "?fieldSelector=" + KubeResource.encode("metadata.name=" + name);
    try (InputStream body = server.get(path);
        JsonParser json = Json.factory().createParser(body)) {
      json.nextToken();
      return JsonFields.read(json).objects("items").stream()
          .filter(item -> item.object("metadata").text("name").equals(name))
          .findFirst()
          .orElse(JsonFields.NONE);
    }
  }
}
