package dev.starling.core.absence.early;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Map;
import java.util.stream.IntStream;

class WrongClaimsFuzzTest {
  @FuzzTest
  void aFieldIsRefusedOrWrittenBack(byte[] bytes) {
    Map<Long, Integer> read =
        WrongClaims.parse(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    if (read != null) {
      assertThat(WrongClaims.parse(WrongClaims.encode(read))).isEqualTo(read);
    }
  }
}
