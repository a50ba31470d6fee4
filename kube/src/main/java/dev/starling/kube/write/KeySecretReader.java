package dev.starling.kube.write;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonTree;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.write.rules.KeyRotation;
import dev.starling.kube.write.rules.KeySecret;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** Reads a Secret's version and timestamps, but not its data. */
public final class KeySecretReader implements ObjectReader<KeySecret> {
  public KeySecretReader() {}

  @Override
  public @Nullable ApiObject<KeySecret> read(JsonParser json) throws IOException {
    JsonTree metadata = JsonTree.readStrings(json).at("metadata");
    String name = metadata.text("name");
    if (name.isEmpty()) {
      return null;
    }
    String version = metadata.text("resourceVersion");
    String rotatedAt = metadata.at("annotations").text(KeyRotation.ROTATED_AT);
    Instant createdAt = instant(metadata.text("creationTimestamp"));
    KeySecret secret =
        createdAt == null
            ? null
            : new KeySecret(version, createdAt, rotatedAt.isEmpty() ? null : rotatedAt);
    return new ApiObject<>(new ObjectName(metadata.text("namespace"), name), version, secret);
  }

  private static @Nullable Instant instant(String text) {
    try {
      return Instant.parse(text);
    } catch (DateTimeException e) {
      return null;
    }
  }
}
