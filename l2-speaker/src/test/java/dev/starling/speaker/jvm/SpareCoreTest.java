package dev.starling.speaker.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpareCoreTest {
  @ParameterizedTest
  @CsvSource({"3000, 0, true", "5000, 500, true", "3000, 3000, false", "15000, 85000, false"})
  void aCoreThatIsSharedIsNotSpare(int oursMicros, long othersMicros, boolean spare) {
    long[] looks = {0};
    LongSupplier clock =
        () -> Long.MAX_VALUE + 1_000 * (++looks[0] + looks[0] / oursMicros * othersMicros);

    assertThat(SpareCore.isThere(clock)).isEqualTo(spare);
  }
}
