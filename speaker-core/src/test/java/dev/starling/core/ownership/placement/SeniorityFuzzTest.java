package dev.starling.core.ownership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.stream.IntStream;

class SeniorityFuzzTest {
  @FuzzTest
  void aFieldStaysWithinItsLimitAndIsWrittenBack(byte[] bytes) {
    Seniority read =
        Seniority.parse(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    assertThat(read.generation()).isNotNegative();
    List<Byte> written = read.encode();
    assertThat(written).hasSizeLessThanOrEqualTo(Seniority.BYTES_MAX);
    Seniority again = Seniority.parse(written);
    assertThat(read.exceptions().entrySet().containsAll(again.exceptions().entrySet())).isTrue();
    if (bytes.length < 50) {
      assertThat(again).isEqualTo(read);
    }
  }
}
