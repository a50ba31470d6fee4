package dev.starling.kube.watch.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.watch.readers.PodReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

class CarefulReaderTest {
  @Test
  void aTruncatedResponseFailsInsteadOfLosingAnObject() {
    assertThatIOException()
        .isThrownBy(() -> read(new PodReader(), "{\"metadata\":{\"name\":\"p\""))
        .extracting(ApiConnection::reason)
        .isEqualTo("the response was truncated");
  }

  @Test
  void aBugInAReaderLosesOnlyItsObject() throws IOException {
    ObjectReader<String> faulty =
        _ -> {
          throw new IllegalStateException("a bug");
        };

    assertThat(read(faulty, "{\"spec\":{}}")).isEqualTo(ApiObject.unreadable());
  }

  private static <T> @Nullable ApiObject<T> read(ObjectReader<T> reader, String text)
      throws IOException {
    try (JsonParser json = JsonStream.factory().createParser(ObjectReadContext.empty(), text)) {
      json.nextToken();
      return new CarefulReader<>("pods", reader).read(json);
    }
  }
}
