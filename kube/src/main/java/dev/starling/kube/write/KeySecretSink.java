package dev.starling.kube.write;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.watch.store.ObjectSink;
import dev.starling.kube.write.rules.KeySecret;
import java.util.List;

/**
 * Passes the metadata of the key's Secret from its watch to the writer: when the key was last
 * rotated, and the Secret's resource version.
 *
 * <p>The leader needs the first to know when the next key is due, and the second as the condition
 * of its write. Without this sink the writer would believe that there is no Secret, and would never
 * rotate the key. The key itself does not pass here; {@code SecretWatch} reads it.
 */
public final class KeySecretSink implements ObjectSink<KeySecret> {
  private final KubeWriter writer;
  private volatile boolean known;

  public KeySecretSink(KubeWriter writer) {
    this.writer = writer;
  }

  @Override
  public void replaced(List<ApiObject<KeySecret>> objects, String version) {
    if (objects.isEmpty()) {
      absent();
    }
    objects.forEach(this::changed);
  }

  @Override
  public void absent() {
    known = false;
    writer.secret(null);
  }

  @Override
  public void changed(ApiObject<KeySecret> object) {
    known = object.kept() != null;
    writer.secret(object.kept());
  }

  @Override
  public void deleted(ApiObject<KeySecret> object) {
    absent();
  }

  @Override
  public int count() {
    return known ? 1 : 0;
  }
}
