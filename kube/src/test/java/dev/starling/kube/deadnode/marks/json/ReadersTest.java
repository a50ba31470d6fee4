package dev.starling.kube.deadnode.marks.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.deadnode.marks.rules.Action;
import dev.starling.kube.deadnode.marks.rules.NodeMarks;
import dev.starling.kube.deadnode.marks.rules.PodRef;
import dev.starling.kube.deadnode.marks.rules.Slice;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

class ReadersTest {
  private static final PodRef POD = new PodRef("shop", "web-1", "u-1");
  private static final String SLICE =
      """
      {"metadata": {"namespace": "shop", "name": "web-abc", "labels": {
         "kubernetes.io/service-name": "web",
         "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io"}},
       "addressType": "IPv4",
       "endpoints": [
         {"nodeName": "n1", "conditions": {"ready": true, "serving": true, "terminating": false},
          "targetRef": {"kind": "Pod", "namespace": "shop", "name": "web-1", "uid": "u-1"}},
         {"nodeName": "n2", "targetRef": {"kind": "Pod", "namespace": "shop", "name": "b", "uid": "b"}},
         {"nodeName": "n2", "targetRef": {"kind": "Pod", "namespace": "shop", "name": "c", "uid": "c"}}]}
      """;

  static @Nullable Slice slice(String text) throws IOException {
    try (JsonParser json = JsonStream.factory().createParser(ObjectReadContext.empty(), text)) {
      json.nextToken();
      ApiObject<Slice> object = new PodSliceReader(Set.of("n1")).read(json);
      return object == null ? null : object.kept();
    }
  }

  private static List<Slice.Endpoint> endpoints(String text) throws IOException {
    return Objects.requireNonNull(slice(text)).endpoints();
  }

  @Test
  void podsAreKeptForTheWantedNodesOnly() throws IOException {
    assertThat(endpoints(SLICE))
        .containsExactly(new Slice.Endpoint("n1", POD, true), new Slice.Endpoint("n2", null, true));
  }

  @Test
  void publishingNotReadyAddressesDoesNotMakeAPodReady() throws IOException {
    assertThat(
            endpoints(SLICE.replace("\"serving\": true", "\"serving\": false")).getFirst().ready())
        .isFalse();
  }

  @Test
  void aTerminatingPodIsNoEndpoint() throws IOException {
    assertThat(endpoints(SLICE.replace("\"terminating\": false", "\"terminating\": true")))
        .extracting(Slice.Endpoint::node)
        .containsExactly("n2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          endpointslice-controller.k8s.io | someone.example
          "Pod", "namespace": "shop"      | "Pod", "namespace": "other"
          "kind": "Pod"                   | "kind": "Node"
          "uid": "u-1"                    | "uid": ""
          web-1                           | ../web-1
          """)
  void anEndpointThatCannotBeTrustedNamesNoPod(String original, String changed) throws IOException {
    assertThat(endpoints(SLICE.replace(original, changed)).getFirst().pod()).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "10.96.0.9, , MARK",
    "None, , NONE",
    "None, True, MARK",
    "10.96.0.9, false, SPARE",
    "10.96.0.9, no, SPARE"
  })
  void aBackendIsMarkedUnlessItIsHeadlessOrOptsOut(String ip, String value, Slice.Choice expected)
      throws IOException {
    String annotation = value == null ? "" : "'starling.dev/mark-dead-pods':'" + value + "'";
    String text =
        "{'metadata':{'name':'a','annotations':{%s}},'spec':{'clusterIP':'%s'}}"
            .formatted(annotation, ip);
    try (var json =
        JsonStream.factory().createParser(ObjectReadContext.empty(), text.replace('\'', '"'))) {
      json.nextToken();
      var read = Objects.requireNonNull(new BackendServiceReader().read(json));

      assertThat(read.kept()).isEqualTo(Map.entry(read.name(), expected));
    }
  }

  @Test
  void marksKeepTheirFormOnTheWire() {
    String text = "{\"node\":\"n1\",\"pauseMillis\":7,\"pods\":[[\"shop\",\"web-1\",\"u-1\"]]}";
    var marks = new NodeMarks("n1", 7, List.of(POD));

    assertThat(MarksCodec.encode(marks)).isEqualTo(text);
    assertThat(MarksCodec.decode(text)).isEqualTo(marks);
    assertThat(MarksCodec.decode(text.substring(0, 30))).isNull();
  }

  @Test
  void theMarksOfAFullNodeFitIntoOneMessage() {
    var pod = new PodRef("a".repeat(63), "b".repeat(253), "c".repeat(36));

    assertThat(MarksCodec.encode(new NodeMarks("n1", 0, Collections.nCopies(500, pod))))
        .hasSizeBetween(50_000, 65_000);
  }

  @Test
  void aMarkNamesThePodsUidAndOneCondition() {
    assertThat(MarkBodies.mark(new Action.Mark("n1", POD), "n2", Instant.EPOCH))
        .isEqualToIgnoringWhitespace(
            """
            {"metadata": {"uid": "u-1"}, "status": {"conditions": [{"type": "Ready", "status": "False",
              "reason": "StarlingDeadNode", "message": "The speaker on n2 finds node n1 dead.",
              "lastTransitionTime": "1970-01-01T00:00:00Z"}]}}
            """);
  }
}
