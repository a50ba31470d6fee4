package dev.starling.kube.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.starling.kube.ApiConnection;
import dev.starling.kube.inputs.ApiObject;
import dev.starling.kube.inputs.JsonStream;
import dev.starling.kube.inputs.ObjectReader;
import dev.starling.kube.inputs.PodReader;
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
