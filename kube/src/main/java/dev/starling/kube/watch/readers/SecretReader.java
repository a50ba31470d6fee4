package dev.starling.kube.watch.readers;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads one entry of a Secret: the cluster key, with which the speakers authenticate their
 * messages.
 *
 * <p>The other entries are skipped, and never become strings on the heap. An entry that is missing
 * or malformed gives a reason that quotes none of its content, so the caller can log it. {@code
 * ObjectReadersTest} shows both results.
 */
public final class SecretReader implements ObjectReader<SecretReader.KeyValue> {
  private final String key;
  private final Binder<Secret> binder;

  private record Secret(Metadata metadata, SortedMap<String, String> data) {}

  public SecretReader(String key) {
    this.key = key;
    binder = MetadataReader.bare().binder(Secret.class).withKeys(key::equals);
  }

  /** The value of the entry. {@code toString} never reveals it. */
  public sealed interface KeyValue {
    record Text(String text) implements KeyValue {
      @Override
      public String toString() {
        return "Text[***]";
      }
    }

    /** The entry is missing, or is not base64-encoded UTF-8. */
    record Unusable(String why) implements KeyValue {}
  }

  @Override
  public @Nullable ApiObject<KeyValue> read(JsonParser json) throws IOException {
    Secret secret = binder.read(json);
    return secret.metadata.with(decode(secret.data.get(key)));
  }

  /** Whether the entry is absent or has no bytes, so that writing it destroys nothing. */
  public boolean isEmpty(KeyValue value) {
    return value.equals(decode(null)) || value.equals(decode(""));
  }

  private KeyValue decode(@Nullable String base64) {
    if (base64 == null) {
      return new KeyValue.Unusable("has no key " + key);
    }
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(base64));
      return new KeyValue.Text(StandardCharsets.UTF_8.newDecoder().decode(bytes).toString());
    } catch (IllegalArgumentException | CharacterCodingException e) {
      return new KeyValue.Unusable("has no UTF-8 text under the key " + key);
    }
  }
}
