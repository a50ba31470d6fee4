package dev.starling.kube.client.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

class JsonTreeTest {
  @Test
  void theContentOfASecretIsNotKeptButALabelOfTheSameNameIs() throws IOException {
    String text = "{'metadata':{'labels':{'data':'a'},'managedFields':[]},'data':{'key':'b'}}";
    try (JsonParser json =
        JsonStream.factory().createParser(ObjectReadContext.empty(), text.replace('\'', '"'))) {
      json.nextToken();
      assertThat(JsonTree.readStrings(json).value()).hasToString("{metadata={labels={data=a}}}");
    }
  }

  @Test
  void whatIsVeryDeepReadsAsMissing() throws IOException {
    String text = "{\"a\":".repeat(10_000) + "0" + ",\"b\":\"c\"}".repeat(10_000);
    try (JsonParser json = JsonStream.factory().createParser(ObjectReadContext.empty(), text)) {
      json.nextToken();
      int levels = 0;
      for (JsonTree at = JsonTree.readStrings(json); at.text("b").equals("c"); at = at.at("a")) {
        levels++;
      }
      assertThat(levels).isEqualTo(50);
    }
  }
}
