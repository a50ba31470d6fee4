package dev.starling.kube.write;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.write.rules.KeyRotation;
import dev.starling.kube.write.rules.KeySecret;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads when the key's Secret was created and last rotated, so that a speaker can tell when the
 * next rotation is due. The version makes that write conditional, so that two speakers do not both
 * rotate. The Secret's data is skipped: the code that writes to the API server never sees the key.
 */
public final class KeySecretReader implements ObjectReader<KeySecret> {
  private static final MetadataReader METADATA =
      MetadataReader.withAnnotation(KeyRotation.ROTATED_AT::equals);

  public KeySecretReader() {}

  @Override
  public @Nullable ApiObject<KeySecret> read(JsonParser json) throws IOException {
    Metadata metadata = METADATA.readObject(json);
    String rotatedAt = metadata.annotations().getOrDefault(KeyRotation.ROTATED_AT, "");
    Instant createdAt = instant(metadata.created());
    return metadata.with(
        createdAt == null
            ? null
            : new KeySecret(metadata.version(), createdAt, rotatedAt.isEmpty() ? null : rotatedAt));
  }

  private static @Nullable Instant instant(String text) {
    try {
      return Instant.parse(text);
    } catch (DateTimeException e) {
      return null;
    }
  }
}
