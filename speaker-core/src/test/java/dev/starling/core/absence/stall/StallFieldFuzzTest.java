package dev.starling.core.absence.stall;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.math.BigInteger;
import java.util.stream.IntStream;

class StallFieldFuzzTest {
  @FuzzTest
  void theGraceAndEachWholeHashAreRead(byte[] bytes) {
    StallField read =
        StallField.parse(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    assertThat(read != null).isEqualTo(bytes.length >= 2);
    if (read != null) {
      assertThat(read.graceNanos())
          .isEqualTo(1_000_000 * new BigInteger(1, bytes, 0, 2).longValue());
      assertThat(read.unprobed())
          .isEqualTo(
              IntStream.range(0, (bytes.length - 2) / 4)
                  .mapToObj(i -> new BigInteger(bytes, 2 + 4 * i, 4).intValue())
                  .toList());
    }
  }
}
