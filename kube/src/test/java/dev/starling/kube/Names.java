package dev.starling.kube;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ObjectList;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.watch.store.ObjectSink;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** The names of objects of a kind, for tests. Doubts a list that is older than the last. */
public final class Names implements ObjectSink<String>, ObjectReader<String> {
  /** An object by this name fails its reader. */
  public static final String POISON = "poison";

  /** An object by this name fails those who take it in. */
  public static final String BITTER = "bitter";

  private final ConcurrentSkipListSet<String> held = new ConcurrentSkipListSet<>();
  private volatile boolean wantsList;
  private volatile boolean urgent;
  private volatile long newest = ApiObject.NO_PLACE;

  /** An object as {@link FakeApi} sends it. */
  public static String object(String name, long version) {
    return "{'metadata':{'resourceVersion':'%s','name':'%s','x':[{}]},'spec':{'a':[1]}}"
        .formatted(version, name);
  }

  public void wishForLists() {
    wantsList = true;
  }

  @Override
  public boolean wantsList() {
    return wantsList;
  }

  @Override
  public boolean wantsListSoon() {
    return urgent;
  }

  public void urge() {
    urgent = true;
  }

  public List<String> held() {
    return List.copyOf(held);
  }

  @Override
  public @Nullable ApiObject<String> read(JsonParser json) throws IOException {
    String name = "";
    String version = "";
    int depth = 1;
    while (depth > 0) {
      JsonToken token = json.nextToken();
      if (token == null) {
        throw new IOException("broken off");
      }
      depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      if (token == JsonToken.VALUE_STRING && "name".equals(json.currentName())) {
        name = json.getString();
      }
      if (token == JsonToken.VALUE_STRING && "resourceVersion".equals(json.currentName())) {
        version = json.getString();
      }
      if (name.equals(POISON)) {
        throw new IllegalStateException("a mistake");
      }
    }
    return new ApiObject<>(new ObjectName("", name), version, name);
  }

  @Override
  public @Nullable String doubt(ObjectList<String> list) {
    return ApiObject.placeOf(list.version()) < newest ? OLDER : null;
  }

  @Override
  public void replaced(List<ApiObject<String>> objects, String version) {
    newest = ApiObject.placeOf(version);
    held.clear();
    objects.forEach(this::changed);
  }

  @Override
  public void absent() {
    held.clear();
  }

  @Override
  public void changed(ApiObject<String> object) {
    String name = object.kept();
    if (BITTER.equals(name)) {
      throw new IllegalStateException("another mistake");
    }
    if (name != null) {
      held.add(name);
    }
  }

  @Override
  public void deleted(ApiObject<String> object) {
    held.remove(object.name().name());
  }

  @Override
  public int count() {
    return held.size();
  }
}
