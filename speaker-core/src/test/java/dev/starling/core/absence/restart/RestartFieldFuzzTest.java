package dev.starling.core.absence.restart;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.stream.IntStream;

class RestartFieldFuzzTest {
  @FuzzTest
  void aFieldStaysWithinItsLimitsAndIsWrittenBack(byte[] bytes) {
    RestartField read =
        RestartField.parse(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    assertThat(read.graceMillis()).isBetween(0, RestartField.GRACE_MILLIS_MAX);
    assertThat(read.absent()).hasSizeLessThanOrEqualTo(RestartField.ABSENT_MAX);
    for (int room : List.of(0, 200, RestartField.BYTES_MAX)) {
      RestartField again = RestartField.parse(read.encode(room));
      assertThat(again.graceMillis()).isEqualTo(read.graceMillis());
      assertThat(again.restarting()).isEqualTo(read.restarting());
      assertThat(again.absent().keySet()).isEqualTo(read.absent().keySet());
      again.absent().forEach((node, ips) -> assertThat(ips).isSubsetOf(read.absent().get(node)));
    }
  }
}
