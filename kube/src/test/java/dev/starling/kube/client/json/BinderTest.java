package dev.starling.kube.client.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.json.Checked;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

class BinderTest {
  private static final Binder<All> ALL = Binder.of(All.class);
  private static final All EMPTY =
      new All("", false, 0, 0, new Part(""), List.of(), List.of(), new TreeMap<>());
  private static final String WHOLE =
      """
      {'map': {'a': 'b'}, 'other': {'text': 'no', 'deep': [{}]}, 'text': 't', 'flag': true,
       'small': -7, 'large': 5000000000, 'part': {'name': 'p'}, 'texts': ['x', 'y'],
       'parts': [{'name': 'q', 'other': 1}]}""";

  record All(
      String text,
      boolean flag,
      int small,
      long large,
      Part part,
      List<String> texts,
      List<Part> parts,
      SortedMap<String, String> map) {}

  record Part(String name) {}

  record Optionals(@Nullable String text, @Nullable Boolean flag, @Nullable Part part) {}

  record Strict(Checked<List<String>> texts) {}

  record Unsupported(float number) {}

  @Test
  void eachComponentTakesTheFieldOfItsName() throws IOException {
    assertThat(read(ALL, WHOLE))
        .isEqualTo(
            new All(
                "t",
                true,
                -7,
                5_000_000_000L,
                new Part("p"),
                List.of("x", "y"),
                List.of(new Part("q")),
                new TreeMap<>(Map.of("a", "b"))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "null", "7", "[{'text': 't'}]"})
  void aMissingFieldIsEmptyOrNull(String text) throws IOException {
    assertThat(read(ALL, text)).isEqualTo(EMPTY);
    assertThat(read(Binder.of(Optionals.class), text)).isEqualTo(new Optionals(null, null, null));
  }

  @Test
  void aFieldOfTheWrongTypeIsMissingAndTheNextIsRead() throws IOException {
    String text =
        """
        {'text': {'text': 't'}, 'flag': 'true', 'small': 5000000000, 'large': 1.5,
         'part': [{'name': 'p'}], 'texts': 'x', 'parts': {'name': 'q'}, 'map': ['a']}""";
    assertThat(read(ALL, text)).isEqualTo(EMPTY);
    assertThat(read(ALL, "{'text': [['a']], 'small': 3}").small()).isEqualTo(3);
  }

  @Test
  void onlyAListOfRecordsKeepsAnEntryOfTheWrongType() throws IOException {
    All all =
        read(ALL, "{'texts': [1, 'x', ['y']], 'parts': [[], null], 'map': {'a': {}, 'b': 'c'}}");
    assertThat(all.texts()).containsExactly("x");
    assertThat(all.parts()).containsExactly(new Part(""), new Part(""));
    assertThat(all.map()).isEqualTo(Map.of("b", "c"));
  }

  @Test
  void anIntegerBeyondALongIsTheNearestOne() throws IOException {
    All all = read(ALL, "{'large': -%1$s, 'small': %1$s}".formatted("9".repeat(400)));
    assertThat(all.large()).isEqualTo(Long.MIN_VALUE);
    assertThat(all.small()).isZero();
  }

  @Test
  void aCheckedFieldTellsMalformedFromMissing() throws IOException {
    Binder<Strict> binder = Binder.of(Strict.class);
    assertThat(read(binder, "{'texts': ['x']}").texts().value()).containsExactly("x");
    assertThat(read(binder, "{}").texts()).isEqualTo(new Checked<>(null, false));
    assertThat(read(binder, "{'texts': null}").texts()).isEqualTo(new Checked<>(null, false));
    assertThat(read(binder, "{'texts': {'a': 1}}").texts()).isEqualTo(new Checked<>(null, true));
  }

  @Test
  void aTypeMayHaveItsOwnReader() throws IOException {
    All all = read(ALL.with(Part.class, _ -> new Part("own")), WHOLE);
    assertThat(all.part()).isEqualTo(new Part("own"));
    assertThat(all.parts()).containsExactly(new Part("own"));
    assertThat(read(ALL.withKeys("b"::equals), "{'map': {'a': '1', 'b': '2'}}").map())
        .isEqualTo(Map.of("b", "2"));
  }

  @Test
  void anObjectThatBreaksOffIsAnError() {
    for (int length = 1; length < WHOLE.length(); length++) {
      String prefix = WHOLE.substring(0, length);
      assertThatThrownBy(() -> read(ALL, prefix))
          .as(prefix)
          .isInstanceOfAny(IOException.class, JacksonException.class);
    }
  }

  @Test
  void anUnsupportedComponentIsNamed() {
    assertThatThrownBy(() -> read(Binder.of(Unsupported.class), "{}"))
        .hasMessage("cannot bind JSON to float");
  }

  /** Single quotes are double ones. */
  private static <T extends Record> T read(Binder<T> binder, String text) throws IOException {
    try (JsonParser json =
        JsonStream.factory().createParser(ObjectReadContext.empty(), text.replace('\'', '"'))) {
      json.nextToken();
      T read = binder.read(json);
      assertThat(json.nextToken()).as("what follows the value").isNull();
      return read;
    }
  }
}
