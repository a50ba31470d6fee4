package dev.starling.kube.deadnode.avoid;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.watch.readers.CountedSlice;
import dev.starling.kube.watch.readers.SliceReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.ObjectReadContext;

/**
 * The host n1 is silent. An endpoint is written as {@code ADDRESS@NODE}, and then its hints as
 * {@code /ZONE/NODE}.
 */
class AvoidedPodsTest {
  private final AvoidedPods pods = new AvoidedPods();
  private Map<String, List<ServiceIp>> silent = Map.of("n1", List.of(ServiceIp.of("192.0.2.1")));
  private long nanos;

  @Test
  void aPodIsAvoidedOnlyIfAnotherOfItsFamilyCanServe() throws IOException {
    assertThat(
            select(
                slice("web", "10.0.1.1@n1"),
                slice("web", "10.0.2.1@n2"),
                slice("web", "fd00::1@n1"),
                slice("db", "10.0.1.2@n1"),
                slice("dns", "fd00::3@n1", "fd00::4@n2")))
        .containsExactlyInAnyOrder("10.0.1.1", "fd00::3");
  }

  @Test
  void aPrimaryIsAvoidedByItsReadersAndKeepsItsFlows() throws IOException {
    assertThat(
            select(
                slice("read", "10.0.1.1@n1", "10.0.1.2@n1", "10.0.2.1@n2"),
                slice("write", "10.0.1.1@n1")))
        .hasSize(2);
    assertThat(pods.isLast(ServiceIp.of("10.0.1.1"))).isTrue();
    assertThat(pods.isLast(ServiceIp.of("10.0.1.2"))).isFalse();
  }

  @Test
  void anApiServerIsKnownByItsHostsAddress() throws IOException {
    assertThat(select(slice("kubernetes", "192.0.2.1@", "192.0.2.2@")))
        .containsExactly("192.0.2.1");
  }

  @Test
  void aForgedSliceCannotNameAPodOfALivingNode() throws IOException {
    assertThat(select(slice("web", "10.0.2.1@n2"), slice("forged", "10.0.2.1@n1", "10.0.2.9@n2")))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"time", "answer", "reuse", "last"})
  void aMarkedPodStaysAvoidedUntilOneOfTheseEnds(String end) throws IOException {
    select(slice("web", "10.0.1.1@n1", "10.0.2.1@n2"));
    CountedSlice next = slice("web", "10.0.2.1@n2");
    assertThat(select(next)).containsExactly("10.0.1.1");

    switch (end) {
      case "time" -> nanos += 60_000_000_000L;
      case "answer" -> silent = Map.of();
      case "reuse" -> next = slice("other", "10.0.1.1@n2");
      default -> next = slice("web", "10.0.1.1@n1");
    }
    assertThat(select(next)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "/a/, /b/, true",
    "/a/, /a/, false",
    "/b/, /a/, false",
    "/b/, /c/, false",
    "/a/, //, false",
    "/a/n0, /a/n2, true",
    "/a/n1, /b/n2, true",
    "/a/n1, /b/n0, false",
    "/a/n0, /a/, false"
  })
  void aServiceIsNamedIfItsHintsLeaveOnlyTheDeadPod(String dead, String live, boolean named)
      throws IOException {
    var slices =
        List.of(
            slice("web", "10.0.1.1@n1" + dead),
            slice("web", "10.0.2.1@n2" + live),
            slice("single", "10.0.1.1@n1" + dead));

    assertThat(
            AvoidedPods.confined(slices, Set.of(ServiceIp.of("10.0.1.1")), new NodeZone("n0", "a")))
        .isEqualTo(named ? List.of("shop/web") : List.of());
  }

  private List<String> select(CountedSlice... slices) {
    var listed =
        Stream.of(slices).flatMap(it -> it.pods().stream()).map(CountedSlice.Pod::address).toList();
    return pods.select(List.of(slices), silent, listed::contains, nanos).keySet().stream()
        .map(ServiceIp::text)
        .toList();
  }

  private static String endpoint(String text) {
    String[] parts = (text + "//").split("[@/]", -1);
    return """
        {'addresses': ['%s'], 'nodeName': '%s',
         'hints': {'forZones': [{'name': '%s'}], 'forNodes': [{'name': '%s'}]}}
        """
        .formatted(parts[0], parts[1], parts[2], parts[3])
        .replace("{'name': ''}", "");
  }

  static CountedSlice slice(String service, String... endpoints) throws IOException {
    String text =
        """
        {"metadata": {"name": "s", "namespace": "shop",
                      "labels": {"kubernetes.io/service-name": "%s"}},
         "ports": [{"protocol": "UDP", "port": 53}, {"protocol": "TCP", "port": 80}],
         "addressType": "%s", "endpoints": %s}
        """
            .formatted(
                service,
                endpoints[0].contains(":") ? "IPv6" : "IPv4",
                Stream.of(endpoints).map(AvoidedPodsTest::endpoint).toList());
    try (var json =
        JsonStream.factory()
            .createParser(
                ObjectReadContext.empty(), text.replace("''", "null").replace('\'', '"'))) {
      json.nextToken();
      return Objects.requireNonNull(
          Objects.requireNonNull(SliceReader.counting().read(json)).kept());
    }
  }
}
