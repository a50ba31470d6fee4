package dev.starling.chaos.bgp.router;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.observe.Probe;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrafficTest {
  private static final long STEP_NANOS = 5_000_000;

  @Test
  void theGapIsTheLongestRunOfLostDatagrams() {
    Traffic traffic = new Traffic(List.of(flow("1.1...22"), flow("33333333")));

    assertThat(traffic.sent()).isEqualTo(16);
    assertThat(traffic.lost()).isEqualTo(4);
    assertThat(traffic.gapMillis()).isEqualTo(15);
    assertThat(traffic.moved()).isOne();
    assertThat(traffic.nodes()).containsExactly("n1", "n2", "n3");
  }

  @Test
  void aFlowThatDoesNotRecoverHasAGapUntilTheEnd() {
    assertThat(flow("11....").gapMillis()).isEqualTo(20);
  }

  /** Each character is a datagram: the number of the node that answered, or a dot. */
  private static Traffic.Flow flow(String fates) {
    List<Probe> probes =
        IntStream.range(0, fates.length())
            .mapToObj(
                i ->
                    new Probe(
                        i * STEP_NANOS,
                        Optional.of(new Probe.Answer("n" + fates.charAt(i), 0))
                            .filter(_ -> fates.charAt(i) != '.')))
            .toList();
    return Traffic.Flow.of(probes, fates.length() * STEP_NANOS);
  }
}
