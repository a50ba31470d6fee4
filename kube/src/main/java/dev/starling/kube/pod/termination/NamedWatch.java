package dev.starling.kube.pod.termination;

import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonTree;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.watch.ApiHealth;
import dev.starling.kube.watch.KindStatus;
import dev.starling.kube.watch.Reflector;
import dev.starling.kube.watch.store.ObjectSink;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Keeps the last state of one object: the speaker's Pod, its Node or its DaemonSet. From these
 * three, {@link TerminationWatch} tells at SIGTERM whether another speaker will follow on this
 * node. Without the watches that would take up to three requests, and a restart would count as a
 * stop whenever the API server is slow.
 *
 * <p>{@link #seen} keeps three cases apart: the object is not known yet, it does not exist, or it
 * was last seen on a watch that has since closed. If the first read as the second, a slow list of
 * the DaemonSet would look like an uninstall. The watch lists by name, so it needs no right to
 * {@code get}.
 */
final class NamedWatch {
  private final String name;
  private final Consumer<JsonTree> listener;
  private final Reflector<JsonTree> reflector;
  private volatile @Nullable JsonTree object;

  NamedWatch(
      ApiConnection api,
      ApiHealth health,
      String collection,
      String name,
      Consumer<JsonTree> listener) {
    this.name = name;
    this.listener = listener;
    String kind = collection.substring(collection.lastIndexOf('/') + 1);
    var resource =
        new KubeResource<>(kind, collection, selector(name), null, false, NamedWatch::read);
    reflector = new Reflector<>(resource, new Sink(), api, health, KubeTimes.DEFAULTS);
  }

  static String selector(String name) {
    return "fieldSelector=" + KubeResource.encode("metadata.name=" + name);
  }

  void start() {
    reflector.start();
  }

  void stop() {
    reflector.stop();
  }

  Watched.Seen seen() {
    boolean current = reflector.status().state() == KindStatus.State.WATCHING;
    return new Watched.Seen(object, current);
  }

  private static @Nullable ApiObject<JsonTree> read(JsonParser json) throws IOException {
    JsonTree fields = JsonTree.readStrings(json);
    JsonTree metadata = fields.at("metadata");
    var name = new ObjectName(metadata.text("namespace"), metadata.text("name"));
    return name.name().isEmpty()
        ? null
        : new ApiObject<>(name, metadata.text("resourceVersion"), fields);
  }

  private final class Sink implements ObjectSink<JsonTree> {
    @Override
    public void replaced(List<ApiObject<JsonTree>> objects, String version) {
      objects.stream()
          .filter(this::isWanted)
          .findFirst()
          .ifPresentOrElse(this::changed, this::absent);
    }

    @Override
    public void absent() {
      object = JsonTree.NONE;
    }

    @Override
    public void changed(ApiObject<JsonTree> told) {
      JsonTree fields = told.kept();
      if (fields != null && isWanted(told)) {
        object = fields;
        listener.accept(fields);
      }
    }

    @Override
    public void deleted(ApiObject<JsonTree> told) {
      if (isWanted(told)) {
        absent();
      }
    }

    @Override
    public int count() {
      JsonTree known = object;
      return known == null || known.fields().isEmpty() ? 0 : 1;
    }

    private boolean isWanted(ApiObject<JsonTree> told) {
      return told.name().name().equals(name);
    }
  }
}
