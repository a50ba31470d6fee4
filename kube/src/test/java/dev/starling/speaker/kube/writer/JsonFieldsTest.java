package dev.starling.speaker.kube.writer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import dev.starling.speaker.kube.inputs.Json;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class JsonFieldsTest {
  @Test
  void whatIsVeryDeepReadsAsMissing() throws IOException {
    String text = "{\"a\":".repeat(10_000) + "0" + ",\"b\":\"c\"}".repeat(10_000);
    try (JsonParser json = Json.factory().createParser(text)) {
      json.nextToken();
      int levels = 0;
      for (JsonFields at = JsonFields.read(json); at.text("b").equals("c"); at = at.object("a")) {
        levels++;
      }
      assertThat(levels).isEqualTo(50);
    }
  }
}
