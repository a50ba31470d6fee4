package dev.starling.core.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

class JsonReaderTest {
  private static final JsonFactory FACTORY = new JsonFactory();
  private static final JsonReader READER =
      new JsonReader(
          2,
          json -> json.currentName().equals("skipped") ? null : json.currentName(),
          json ->
              switch (json.currentToken()) {
                case VALUE_STRING -> json.getString();
                case VALUE_NULL -> JsonReader.NULL;
                case END_OBJECT, END_ARRAY -> "deep";
                case null, default -> null;
              });

  @Test
  void keepsTheOrderOfFieldsAndTheNullsThatTheUserWants() throws IOException {
    assertThat(copy("{'b':null,'a':['x',1,null],'c':2}")).isEqualTo("{'b':null,'a':['x',null]}");
  }

  @Test
  void continuesAfterASkippedFieldAndAfterAValueThatIsTooDeep() throws IOException {
    assertThat(copy("{'skipped':{'a':['x']},'b':{'c':{'d':[]},'e':[[]],'f':'g'}}"))
        .isEqualTo("{'b':{'c':'deep','e':'deep','f':'g'}}");
  }

  @Test
  void refusesEveryTruncatedValue() {
    String text = "{'skipped':[{}],'a':['x',[{}]]}";
    for (int length = 1; length < text.length(); length++) {
      String prefix = text.substring(0, length);
      assertThatThrownBy(() -> copy(prefix), prefix)
          .isInstanceOfAny(IOException.class, JacksonException.class);
    }
  }

  private static String copy(String text) throws IOException {
    StringWriter copy = new StringWriter();
    try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), text.replace('\'', '"'));
        JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), copy)) {
      in.nextToken();
      JsonWriter.PLAIN.write(out, READER.read(in));
      assertThat(in.nextToken()).isNull();
    }
    return copy.toString().replace('"', '\'');
  }
}
