package dev.starling.kube.write.frrk8s;

import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.ApiRefusedException;
import dev.starling.kube.client.ApiRequest;
import dev.starling.kube.client.ApiRequests;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ApiStatus;
import dev.starling.kube.client.json.JsonBody;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.watch.ApiHealth;
import dev.starling.kube.watch.KindStatus;
import dev.starling.kube.watch.Reflector;
import dev.starling.kube.watch.store.ObjectStore;
import dev.starling.kube.write.frrk8s.rules.FrrConfigurationName;
import dev.starling.kube.write.frrk8s.rules.FrrK8sReaders;
import dev.starling.kube.write.frrk8s.rules.FrrK8sWrite;
import dev.starling.kube.write.frrk8s.rules.Observed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This node's only way to frr-k8s, the program that runs FRR for it. The client writes the node's
 * {@code FRRConfiguration}, which lists its BGP peers and routes. It watches that object, the Node,
 * and frr-k8s's reports of the loaded routes and the sessions.
 *
 * <p>Without the writes, no route would be announced or withdrawn. Without the watches, the speaker
 * would not notice that someone has edited the object, or that frr-k8s rejects it.
 *
 * <p>The client has its own connection. A speaker that stops deletes the object after its other
 * watches have ended, and frr-k8s would go on attracting traffic to the node if that write were
 * lost. {@code FrrK8sIT} runs it against a real API server.
 */
public final class FrrK8sClient implements AutoCloseable {
  /** The API server waits up to 10 s for a webhook. */
  private static final long WRITE_MILLIS = 15_000;

  private static final long STORE_BYTES = 1 << 20;
  private static final String JSON = "application/json";

  /** Strict validation keeps an older CRD from silently dropping a newer field. */
  private static final String OPTIONS = "?fieldValidation=Strict&fieldManager=" + JsonBody.MANAGER;

  private final ReentrantLock lock = new ReentrantLock();
  private final ApiHealth health = new ApiHealth(() -> "frr-k8s keeps the routes that it has");
  private final ApiConnection api;
  private final ApiRequests requests;
  private final String collection;
  private final String object;
  private final Watch<Observed.Stored> configuration;
  private final Watch<Observed.Node> node;
  private final Watch<Observed.NodeState> state;
  private final Watch<Observed.Session> sessions;

  private record Watch<T>(ObjectStore<T> store, Reflector<T> reflector) {
    List<T> all() {
      List<T> all = new ArrayList<>();
      store.forEach((_, each) -> all.add(each));
      return all;
    }

    @Nullable T only() {
      return store.isEmpty() ? null : all().getFirst();
    }

    boolean isCurrent() {
      return reflector.status().state() == KindStatus.State.WATCHING;
    }

    String error() {
      KindStatus status = reflector.status();
      return isCurrent() || status.lastError() == null
          ? ""
          : status.lastError() + " (" + status.name() + ")";
    }
  }

  /**
   * Starts the watches.
   *
   * @throws IOException if a file of {@code access} cannot be used
   */
  public FrrK8sClient(KubeAccess access, FrrConfigurationName target) throws IOException {
    api = new ApiConnection(access, KubeTimes.DEFAULTS);
    requests = new ApiRequests(api, KubeTimes.DEFAULTS);
    String group = "/apis/" + FrrConfigurationName.API_VERSION + "/";
    String home = group + "namespaces/" + KubeResource.encode(target.namespace()) + "/";
    collection = home + "frrconfigurations";
    object = collection + "/" + KubeResource.encode(target.name());
    configuration = named(home, "frrconfigurations", target.name(), FrrK8sReaders::configuration);
    node = named("/api/v1/", "nodes", target.node(), FrrK8sReaders::node);
    state = named(group, "frrnodestates", target.node(), FrrK8sReaders::nodeState);
    sessions =
        watch(
            KubeResource.labelled(
                "bgpsessionstates",
                home + "bgpsessionstates",
                "frrk8s.metallb.io/node=" + target.node(),
                FrrK8sReaders::session));
  }

  private <T> Watch<T> named(String parent, String kind, String name, ObjectReader<T> reader) {
    String query = "fieldSelector=" + KubeResource.encode("metadata.name=" + name);
    return watch(new KubeResource<>(kind, parent + kind, query, null, false, reader));
  }

  private <T> Watch<T> watch(KubeResource<T> resource) {
    var store =
        new ObjectStore<T>(resource.name(), STORE_BYTES, _ -> null, lock, lock.newCondition());
    var reflector = new Reflector<>(resource, store, api, health, KubeTimes.DEFAULTS);
    reflector.start();
    return new Watch<>(store, reflector);
  }

  private Stream<Watch<?>> watches() {
    return Stream.of(configuration, node, state, sessions);
  }

  /** Returns what the watches know, without a request. */
  public Observed observe() {
    lock.lock();
    try {
      return new Observed(
          node.only(),
          configuration.only(),
          state.only(),
          sessions.all(),
          configuration.isCurrent() && node.isCurrent(),
          watches().map(Watch::error).filter(error -> !error.isEmpty()).findFirst().orElse(""));
    } finally {
      lock.unlock();
    }
  }

  /** Sends a write, and returns the object as the server has stored it; null after a deletion. */
  public Observed.@Nullable Stored send(FrrK8sWrite write) throws IOException {
    try {
      if (write instanceof FrrK8sWrite.Put put) {
        return store("PATCH", object, "application/json-patch+json", put.patch());
      }
      requests.perform(new ApiRequest("DELETE", object, JSON, "{}"), WRITE_MILLIS);
      return null;
    } catch (ApiRefusedException e) {
      if (e.status().code() != ApiStatus.NOT_FOUND) {
        throw e;
      }
      return write instanceof FrrK8sWrite.Put put
          ? store("POST", collection, JSON, put.object())
          : null;
    }
  }

  private Observed.@Nullable Stored store(String method, String path, String type, String body)
      throws IOException {
    ApiObject<Observed.Stored> answer =
        requests.object(
            new ApiRequest(method, path + OPTIONS, type, body),
            FrrK8sReaders::configuration,
            WRITE_MILLIS);
    // Cache the response, or a lagging watch would look like another client's edit.
    configuration.store.changed(answer);
    return answer.kept();
  }

  @Override
  public void close() {
    watches().forEach(watch -> watch.reflector.stop());
    api.close();
  }
}
