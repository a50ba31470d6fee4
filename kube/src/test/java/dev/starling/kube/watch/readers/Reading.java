package dev.starling.kube.watch.readers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.ObjectReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Reads texts in tests. */
final class Reading {
  private static final JsonFactory FACTORY = JsonStream.factory();

  private Reading() {}

  /** What reads one value from a parser. */
  @FunctionalInterface
  interface From<T> {
    T read(JsonParser json) throws IOException;
  }

  static JsonParser parser(String text) {
    return FACTORY.createParser(ObjectReadContext.empty(), text);
  }

  /** The object that the text is, or null. */
  static <T> @Nullable ApiObject<T> object(ObjectReader<T> reader, String text) {
    try (JsonParser json = parser(text)) {
      json.nextToken();
      ApiObject<T> read = reader.read(json);
      assertThat(json.nextToken()).as("what follows the object").isNull();
      return read;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** What is kept of the object that the text is. */
  static <T> T kept(ObjectReader<T> reader, String text) {
    return Objects.requireNonNull(Objects.requireNonNull(object(reader, text)).kept());
  }

  /** JSON with its single quotes as double ones. */
  static String quoted(String text) {
    return text.replace('\'', '"');
  }
}
