package dev.starling.membership.jgroups.peers;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinBatchesTest {
  private static final long MS = 1_000_000;
  private static final long NEW_NODE = -1;

  private final JoinBatches batches = new JoinBatches();

  @ParameterizedTest
  @CsvSource({"5, 0", "10, 900", "30, 8900", "100, 14900"})
  void aNewNodeWaitsLongerInALargerView(int members, long millis) {
    install(members, 0);

    assertThat(batches.waitMillis(NEW_NODE, 100 * MS)).isEqualTo(millis);
    assertThat(batches.waitMillis(NEW_NODE, 15_000 * MS)).isZero();
  }

  @Test
  void aRestartNeitherWaitsNorDelaysNewNodes() {
    install(30, 0);
    install(29, 1_500 * MS);
    assertThat(batches.waitMillis(29, 2_000 * MS)).isZero();

    install(30, 2_000 * MS);
    assertThat(batches.waitMillis(NEW_NODE, 9_000 * MS)).isZero();
  }

  private void install(int members, long nanos) {
    batches.viewInstalled(LongStream.range(0, members).boxed().collect(toSet()), nanos);
  }
}
