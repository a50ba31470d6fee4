package dev.starling.kube.write;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ObjectList;
import dev.starling.kube.watch.store.ObjectSink;
import dev.starling.kube.write.rules.SeenStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Passes the status objects from a watch to the writer, which compares them with the Services that
 * this node announces.
 *
 * <p>Suppose that someone deletes n1's object while n1's watch is down. No event tells n1 of that;
 * the object is merely absent from the next list. So this sink remembers the names that it has
 * passed on, and reports each one that a list lacks as deleted. Otherwise the writer would believe
 * that the object exists, and would never write it again.
 *
 * <p>The sink also tells the writer when a list is complete, or that the CRD is missing, since the
 * writer waits for that at its start.
 */
public final class StatusSink implements ObjectSink<SeenStatus> {
  private final KubeWriter writer;
  private final Map<String, String> uids = new ConcurrentHashMap<>();
  private long newest = ApiObject.NO_PLACE;

  public StatusSink(KubeWriter writer) {
    this.writer = writer;
  }

  /**
   * Objects to a list that is older than what the watch has shown, as from an API server with a
   * stale cache. Such a list would bring deleted objects back, and lack new ones.
   */
  @Override
  public @Nullable String doubt(ObjectList<SeenStatus> list) {
    long place = ApiObject.placeOf(list.version());
    return place != ApiObject.NO_PLACE && place < newest ? OLDER : null;
  }

  @Override
  public void replaced(List<ApiObject<SeenStatus>> objects, String version) {
    Set<String> gone = new HashSet<>(uids.keySet());
    for (ApiObject<SeenStatus> object : objects) {
      gone.remove(object.name().name());
      changed(object);
    }
    gone.forEach(this::remove);
    newest = ApiObject.placeOf(version);
    writer.statusesListed();
  }

  @Override
  public void absent() {
    Set.copyOf(uids.keySet()).forEach(this::remove);
    newest = ApiObject.NO_PLACE;
    writer.statusesNotServed();
  }

  @Override
  public void changed(ApiObject<SeenStatus> object) {
    SeenStatus seen = object.kept();
    if (seen != null) {
      newest = Math.max(newest, ApiObject.placeOf(object.version()));
      uids.put(seen.name(), seen.uid());
      writer.statusSeen(seen);
    }
  }

  @Override
  public void deleted(ApiObject<SeenStatus> object) {
    newest = Math.max(newest, ApiObject.placeOf(object.version()));
    remove(object.name().name());
  }

  private void remove(String name) {
    String uid = uids.remove(name);
    if (uid != null) {
      writer.statusGone(name, uid);
    }
  }

  @Override
  public int count() {
    return uids.size();
  }
}
