package dev.starling.kube.client.json;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** Reads the objects of one kind. */
@FunctionalInterface
public interface ObjectReader<T> {
  /**
   * Reads the object at the parser's current token. Returns null if it has no name.
   *
   * @throws IOException if the input is truncated or is not JSON
   */
  @Nullable ApiObject<T> read(JsonParser json) throws IOException;
}
