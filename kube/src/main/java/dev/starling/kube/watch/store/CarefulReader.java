package dev.starling.kube.watch.store;

import dev.starling.core.json.JsonFaults;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ObjectReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Wraps a reader, and skips any object on which it throws an unchecked exception. Otherwise one
 * object that triggers a bug would break the watches of all speakers at once.
 */
public final class CarefulReader<T> implements ObjectReader<T> {
  private static final Logger LOG = LoggerFactory.getLogger(CarefulReader.class);

  private final String kind;
  private final ObjectReader<T> reader;
  private boolean told;

  public CarefulReader(String kind, ObjectReader<T> reader) {
    this.kind = kind;
    this.reader = reader;
  }

  @Override
  public @Nullable ApiObject<T> read(JsonParser json) throws IOException {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      return reader.read(json);
    }
    int depth = json.streamReadContext().getNestingDepth();
    try {
      return reader.read(json);
    } catch (JacksonException e) {
      // The stream has failed, not the reader.
      throw JsonFaults.checked(e);
    } catch (RuntimeException e) {
      if (!told) {
        told = true;
        LOG.atError().setCause(e).log("one of the {} cannot be read, and is left out", kind);
      }
      leave(depth, json);
      return ApiObject.unreadable();
    }
  }

  private static void leave(int depth, JsonParser json) throws IOException {
    while (json.streamReadContext().getNestingDepth() >= depth) {
      if (json.nextToken() == null) {
        throw new IOException("unterminated JSON object");
      }
    }
  }
}
