package dev.starling.core.ownership.damping;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.stream.IntStream;

class DampingFieldFuzzTest {
  @FuzzTest
  void aFieldStaysWithinItsLimitsAndIsWrittenBack(byte[] bytes) {
    DampingField read =
        DampingField.parse(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    assertThat(read.own().next().serial()).isPositive();
    assertThat(read.reports()).hasSizeLessThanOrEqualTo(32);
    assertThat(read.delays())
        .hasSizeLessThanOrEqualTo(32)
        .allMatch(delay -> delay.leftMillis() >= -1 && delay.leftMillis() <= 300_000);
    assertThat(DampingField.parse(read.encode())).isEqualTo(read);
  }
}
