package dev.starling.kube.watch;

import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.ApiRefusedException;
import dev.starling.kube.client.ApiRequests;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ApiStatus;
import dev.starling.kube.client.json.ObjectList;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.watch.store.ObjectSink;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Fetches the current objects of one resource for a {@link Reflector}, page by page, or by a get if
 * the resource is a single object.
 *
 * <p>Each object goes to the sink while its page is still being read, and the sink drops what does
 * not fit. If the pages were collected first, a large cluster's list would exhaust the heap before
 * any limit applied. A list that never ends is given up, or it would block the reflector forever;
 * {@code ReflectorIT.aListThatDoesNotEndIsGivenUp} shows that.
 */
public final class Listing<T> {
  /** Guards against an endless list. The sink limits how many objects are kept. */
  private static final int READ_MAX = 1_000_000;

  private static final int PAGES_MAX = 2_000;

  private final KubeResource<T> resource;
  private final ObjectReader<T> reader;
  private final ObjectSink<T> sink;
  private final ApiRequests api;
  private final KubeTimes times;

  public Listing(
      KubeResource<T> resource,
      ObjectReader<T> reader,
      ObjectSink<T> sink,
      ApiConnection api,
      KubeTimes times) {
    this.resource = resource;
    this.reader = reader;
    this.sink = sink;
    this.api = new ApiRequests(api, times);
    this.times = times;
  }

  /** Lists the objects, and returns those that the reader keeps and the sink has capacity for. */
  public ObjectList<T> all() throws IOException {
    String single = resource.single();
    if (single != null) {
      return get(single);
    }
    Taken taken = new Taken();
    String version = api.list(resource, taken, times.list(), PAGES_MAX, _ -> {});
    return new ObjectList<>(taken.draft.kept().get(), version, "");
  }

  /**
   * Whether the server has reached the resource version {@code version}. After a restore of etcd it
   * may be behind, and a watch from that version would stay silent.
   */
  boolean reaches(String version) throws IOException {
    long newest =
        ApiObject.placeOf(api.page(resource.probePath(), _ -> null, times.list()).version());
    return newest != ApiObject.NO_PLACE && newest >= ApiObject.placeOf(version);
  }

  private ObjectList<T> get(String name) throws IOException {
    try {
      ApiObject<T> object =
          api.object(ApiRequests.get(resource.objectPath(name)), reader, times.list());
      return new ObjectList<>(List.of(object), object.version(), "");
    } catch (ApiRefusedException e) {
      if (e.status().code() == ApiStatus.NOT_FOUND) {
        return new ObjectList<>(List.of(), "", "");
      }
      throw e;
    }
  }

  /** Passes each object straight to the sink, so that a large page is never held in memory. */
  private final class Taken implements ObjectReader<T> {
    private final ObjectSink.Draft<T> draft = sink.listing();
    private int read;

    @Override
    public @Nullable ApiObject<T> read(JsonParser json) throws IOException {
      ApiObject<T> object = reader.read(json);
      read++;
      if (read > READ_MAX) {
        throw new IOException("a list of more than " + READ_MAX + " objects");
      }
      if (object != null && (object.kept() != null || object.fault() != null)) {
        draft.add().accept(object);
      }
      return null;
    }
  }
}
