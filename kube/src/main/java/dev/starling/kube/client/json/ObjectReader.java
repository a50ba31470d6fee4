package dev.starling.kube.client.json;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads the objects of one kind, such as Services, and keeps only the fields that a speaker needs.
 * The code for lists and watches is the same for all kinds, and calls this for each object while
 * the response streams in. So no whole object is ever held in the heap.
 */
@FunctionalInterface
public interface ObjectReader<T> {
  /**
   * Reads the object at the parser's current token. Returns null if it has no name.
   *
   * @throws IOException if the input is truncated or is not JSON
   */
  @Nullable ApiObject<T> read(JsonParser json) throws IOException;
}
