package dev.starling.kube.pod.termination;

import dev.starling.core.json.JsonFaults;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.ApiRefusedException;
import dev.starling.kube.client.ApiRequests;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.JsonTree;
import dev.starling.kube.write.rules.OwnerPod;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

/**
 * Finds out within 2 s whether a SIGTERM is a restart, in which the node keeps its IPs, or a stop,
 * in which it hands them over.
 *
 * <p>The watches of the Pod, its Node and its DaemonSet usually show the cause. But suppose that a
 * rollout deletes n1's Pod, and the kubelet hears of that before the speaker's own watch does. By
 * the watches alone n1 would stop, and its IPs would move needlessly. So this class then also asks
 * the API server, and takes whichever result comes first. It lists by name, so it needs no right to
 * {@code get}.
 *
 * <p>A silent API server must not use up the time for a handover before the kubelet kills the Pod.
 * So at the limit the last known states decide, and if they show no cause, it is a stop. See {@code
 * TerminationQueryTest.aWatchThatLagsIsOvertakenByTheRequest} and {@code
 * aSilentServerIsAStopAtTheDeadline}.
 */
final class TerminationQuery {
  /** Leaves time for a handover within the Pod's termination grace period of 10 s. */
  static final Duration LIMIT = Duration.ofSeconds(2);

  static final String NODES = "/api/v1/nodes";

  private static final long POLL_MILLIS = 10;

  /** Sends a GET request, and returns the body of a successful answer. */
  interface Server {
    InputStream get(String path) throws IOException;
  }

  private final Server server;
  private final String namespace;
  private final OwnerPod pod;
  private final String node;

  TerminationQuery(ApiRequests requests, String namespace, OwnerPod pod, String node) {
    this(
        (Server) path -> requests.open(ApiRequests.get(path), LIMIT.toMillis()),
        namespace,
        pod,
        node);
  }

  TerminationQuery(Server server, String namespace, OwnerPod pod, String node) {
    this.server = server;
    this.namespace = namespace;
    this.pod = pod;
    this.node = node;
  }

  static String pods(String namespace) {
    return "/api/v1/namespaces/" + KubeResource.encode(namespace) + "/pods";
  }

  static String daemonSets(String namespace) {
    return "/apis/apps/v1/namespaces/" + KubeResource.encode(namespace) + "/daemonsets";
  }

  /** Returns within {@code limit}, with a stop if nothing has shown a restart by then. */
  Termination ask(Supplier<Watched> watches, Duration limit) throws InterruptedException {
    Optional<Termination> known = watches.get().current(pod.uid());
    if (known.isPresent()) {
      return known.get();
    }
    FutureTask<Termination> task = new FutureTask<>(this::request);
    Thread.ofPlatform().daemon().name("kube-termination").start(task);
    try {
      return race(task, watches, limit);
    } finally {
      task.cancel(true);
    }
  }

  private Termination race(Future<Termination> task, Supplier<Watched> watches, Duration limit)
      throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    Watched watched;
    boolean hopeless;
    do {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      watched = watches.get();
      Optional<Termination> known = watched.current(pod.uid());
      if (known.isPresent()) {
        return known.get();
      }
      if (task.state() == Future.State.SUCCESS) {
        return task.resultNow();
      }
      hopeless = task.state() == Future.State.FAILED && !watched.mayCatchUp();
    } while (!hopeless && System.nanoTime() - deadline < 0);
    Throwable failure = task.state() == Future.State.FAILED ? task.exceptionNow() : null;
    Termination stop =
        Termination.stop(
            failure == null
                ? "the API server did not answer in " + limit.toMillis() + " ms"
                : "cannot ask the API server: " + ApiConnection.reason(failure));
    // An uninstall removes the RBAC rules, so after a refusal the cached state is not trusted.
    return failure instanceof ApiRefusedException refusal && refusal.isFinal()
        ? stop
        : watched.lastKnown(pod.uid()).orElse(stop);
  }

  private Termination request() throws IOException {
    JsonTree own = named(pods(namespace), pod.name());
    Optional<JsonTree> owner = Termination.daemonSetOf(own);
    JsonTree daemonSet =
        owner.isPresent() && Termination.isDeleted(own)
            ? named(daemonSets(namespace), owner.get().text("name"))
            : null;
    // The Node comes last, which gives a kubelet that shuts down the most time to report it.
    JsonTree host = named(NODES, node);
    // Without the kubelet's graceful shutdown, a reboot looks like a restart of the container.
    return Termination.of(pod.uid(), own, host, daemonSet)
        .orElse(Termination.stop("the Pod is not deleted, so the node may be shutting down"));
  }

  private JsonTree named(String collection, String name) throws IOException {
    String path = collection + "?" + NamedWatch.selector(name);
    try (InputStream body = server.get(path);
        JsonParser json = JsonStream.factory().createParser(ObjectReadContext.empty(), body)) {
      json.nextToken();
      return JsonTree.readStrings(json).objects("items").stream()
          .filter(item -> item.text("metadata", "name").equals(name))
          .findFirst()
          .orElse(JsonTree.NONE);
    } catch (JacksonException e) {
      throw JsonFaults.checked(e);
    }
  }
}
