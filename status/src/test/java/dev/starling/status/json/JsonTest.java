package dev.starling.status.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.starling.core.json.JsonField;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonTest {

  private record Part(int count, double share) {}

  private record Whole(
      String name,
      @JsonField.Name("static") boolean fixed,
      @Nullable Long age,
      @JsonField.OmitNull JsonTest.@Nullable Part part,
      @JsonField.OmitEmpty List<Part> parts,
      Map<String, List<String>> links,
      @JsonField.Inline @Nullable Part inlined,
      @JsonField.Ignore long hidden) {}

  private record Shared(
      String name,
      @JsonField.OmitEmpty String note,
      @JsonField.Inline Part part,
      FeatureFields features) {}

  private record Outer(@JsonField.Inline Shared shared, long sequence) {}

  private record Added(
      int last,
      @JsonField.After("note") List<Part> parts,
      @JsonField.After("count") String inner,
      @JsonField.OmitEmpty String unused) {}

  private static final Whole EMPTY = new Whole("", false, null, null, List.of(), Map.of(), null, 0);

  @Test
  void fieldsAreWrittenInTheOrderOfTheComponentsAndReadBack() throws IOException {
    Part part = new Part(1, 0.5);
    var links = Map.of("a", List.of("eth0"));
    var whole = new Whole("ä", true, Long.MAX_VALUE, part, List.of(part), links, part, 0);
    String json =
        """
        {"name":"ä","static":true,"age":9223372036854775807,\
        "part":{"count":1,"share":0.5},"parts":[{"count":1,"share":0.5}],\
        "links":{"a":["eth0"]},"count":1,"share":0.5}""";

    assertThat(Json.text(whole)).isEqualTo(json);
    assertThat(read(json)).isEqualTo(whole);
  }

  @Test
  void nullIsWrittenUnlessTheComponentOmitsIt() {
    assertThat(Json.text(EMPTY).replace('"', '\''))
        .isEqualTo("{'name':'','static':false,'age':null,'links':{}}");
  }

  @Test
  void whatIsAbsentUnknownOrOfAnotherTypeIsNullOrEmpty() throws IOException {
    assertThat(read("{}")).isEqualTo(EMPTY);
    assertThat(read("[1]")).isEqualTo(EMPTY);
    assertThat(read("{'later':{'name':'x'},'hidden':1}")).isEqualTo(EMPTY);
    assertThat(read("{'static':1,'age':'1','part':[],'parts':[1,null],'links':{'a':true}}"))
        .isEqualTo(EMPTY);
  }

  @Test
  void numbersAreConvertedToTheTypeOfTheComponent() throws IOException {
    Whole whole = read("{'name':7,'count':1e30,'share':2}");

    assertThat(whole.name()).isEqualTo("7");
    assertThat(whole.inlined()).isEqualTo(new Part(Integer.MAX_VALUE, 2));
  }

  @Test
  void whatIsNotJsonIsRefused() {
    for (String text : List.of("", "{", "{'parts':[", "<html>")) {
      assertThatIOException().as(text).isThrownBy(() -> read(text));
    }
  }

  @Test
  void aFeaturesFieldsAreWrittenInTheirPlacesAndReadBack() throws IOException {
    var added = new Added(7, List.of(new Part(2, 1)), "x", "");
    var outer = new Outer(new Shared("a", "", new Part(1, 0.5), FeatureFields.NONE.with(added)), 9);

    assertThat(Json.text(outer).replace('"', '\''))
        .isEqualTo(
            "{'name':'a','parts':[{'count':2,'share':1.0}],'count':1,'inner':'x','share':0.5,"
                + "'last':7,'sequence':9}");
    Outer read = Json.read(Json.bytes(outer), Outer.class);
    assertThat(read.shared().features().get(Added.class)).isEqualTo(added);
    assertThat(Json.text(read)).isEqualTo(Json.text(outer));
  }

  @Test
  void aFeatureThatHasAddedNothingGetsAnEmptyRecord() throws IOException {
    Outer read = Json.read("{\"name\":\"a\",\"sequence\":9}".getBytes(UTF_8), Outer.class);

    assertThat(read.shared().features()).isEqualTo(FeatureFields.NONE);
    assertThat(read.shared().features().get(Added.class))
        .isEqualTo(new Added(0, List.of(), "", ""));
  }

  private static Whole read(String json) throws IOException {
    return Json.read(json.replace('\'', '"').getBytes(UTF_8), Whole.class);
  }
}
