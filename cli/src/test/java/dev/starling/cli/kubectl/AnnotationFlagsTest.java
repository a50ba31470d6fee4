package dev.starling.cli.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.status.control.ControlRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AnnotationFlagsTest {
  private final Map<String, String> values = new TreeMap<>(Map.of("n1", "", "n2", ""));
  private final AnnotationFlags first = flagsOf("n1");
  private final AnnotationFlags second = flagsOf("n2");
  private long nanos;

  @Test
  void aFlagCountsUntilItIsLowered() {
    assertThat(first.raise()).isEmpty();
    assertThat(second.raise()).containsExactly("n1");
    first.lower();
    assertThat(second.raise()).isEmpty();
  }

  @Test
  void aFlagFallsOnlyIfItIsNotRaisedAgain() {
    for (int round = 0; round < 3; round++) {
      var _ = first.raise();
      assertThat(second.raise()).containsExactly("n1");
      nanos += ControlRequest.TURN_LEASE.toNanos();
    }
    assertThat(second.raise()).isEmpty();
  }

  private AnnotationFlags flagsOf(String node) {
    return new AnnotationFlags(this::kubectl, node, List.of("n1", "n2"), () -> nanos);
  }

  private String kubectl(List<String> call) {
    if (call.getFirst().equals("annotate")) {
      values.put(call.get(2), call.get(3).replaceFirst("starling.dev/drain-turn[=-]", ""));
    }
    return values.entrySet().stream()
        .map(it -> it.getKey() + " " + it.getValue())
        .collect(Collectors.joining("\n"));
  }
}
