package dev.starling.kube.watch.readers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.ReadFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamContext;

class LabelsTest {
  private static final List<ObjectReader<?>> READERS =
      List.of(
          new ServiceReader(_ -> false), new NodeReader(_ -> false), new PoolReader(_ -> false));

  @Test
  void anObjectWithTooManyLabelsIsLeftOut() {
    for (ObjectReader<?> reader : READERS) {
      assertThat(read(reader, "LoadBalancer", 1_000).fault()).isNull();
      assertThat(read(reader, "LoadBalancer", 1_000).kept()).isNotNull();
      ApiObject<?> over = read(reader, "LoadBalancer", 1_001);
      assertThat(over.fault()).isEqualTo(ReadFault.TOO_MANY_LABELS);
      assertThat(over.kept()).isNull();
      assertThat(over.name().name()).isEqualTo("a");
      assertThat(over.version()).isEqualTo("7");
    }
    assertThat(read(new ServiceReader(_ -> false), "ClusterIP", 1_001).fault()).isNull();
  }

  @Test
  void theMoreLabelsTheMoreBytes() {
    for (ObjectReader<?> reader : READERS) {
      long one = read(reader, "LoadBalancer", 1).bytes();
      long many = read(reader, "LoadBalancer", 900).bytes();
      assertThat(many - one).isBetween(899 * 40L, 899 * 300L);
    }
  }

  @Test
  void aNameAsLongAsAnObjectMayBeIsRead() {
    String name = "x".repeat(1_500_000);
    assertThat(
            Reading.kept(
                new PodReader(),
                Reading.quoted("{'metadata':{'managedFields':{'" + name + "':{}},'name':'p'}}")))
        .isNotNull();
  }

  @Test
  void anObjectAsDeepAsTheApiServerTakesIsRead() {
    String deep = "{'f:a':".repeat(9_998) + "1".repeat(2_000) + "}".repeat(9_998);
    String text = "{'metadata':{'managedFields':" + deep + ",'name':'p'}}";
    assertThat(Reading.kept(new PodReader(), Reading.quoted(text))).isNotNull();
  }

  @Test
  void aParserKeepsNoNameOfWhatItHasSkipped() throws IOException {
    try (JsonParser json =
        JsonStream.factory()
            .createParser(ObjectReadContext.empty(), Reading.quoted("{'long':{}} 7"))) {
      json.nextToken();
      TokenStreamContext level = json.streamReadContext();
      JsonStream.skip(json);
      assertThat(level.currentName()).isEmpty();
      assertThat(json.nextIntValue(0)).isEqualTo(7);
    }
  }

  @Test
  void toNameEachTextTwiceDoesNotMakeThemFree() {
    SliceReader reader = new SliceReader();
    List<ApiObject<?>> held = new ArrayList<>();
    for (int slice = 0; slice < 100; slice++) {
      String endpoints =
          IntStream.range(slice * 1_000, (slice + 1) * 1_000)
              .mapToObj(i -> "{'nodeName':'" + "x".repeat(50) + i / 2 + "'}")
              .collect(Collectors.joining(","));
      String text =
          "{'metadata':{'name':'a','labels':{'%s':'a'}},'endpoints':[%s]}"
              .formatted(SliceReader.SERVICE_LABEL, endpoints);
      held.add(Objects.requireNonNull(Reading.object(reader, Reading.quoted(text))));
    }
    assertThat(held.stream().mapToLong(ApiObject::bytes).sum()).isGreaterThan(50_000 * 100);
  }

  private static ApiObject<?> read(ObjectReader<?> reader, String type, int labels) {
    String all =
        IntStream.range(0, labels)
            .mapToObj(i -> "'k" + i + "':'v" + i + "'")
            .collect(Collectors.joining(","));
    String text =
        "{'metadata':{'labels':{" + all + "},'name':'a','resourceVersion':'7'},'spec':{'type':'";
    return Objects.requireNonNull(
        Reading.object(reader, Reading.quoted(text + type + "','addresses':[]}}")));
  }
}
