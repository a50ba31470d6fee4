package dev.starling.core.connections.pathtest;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.stream.IntStream;

class PathFieldFuzzTest {
  @FuzzTest
  void aCompleteFieldIsAcceptedAndWrittenBack(byte[] bytes) {
    PathField read =
        PathField.decode(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    assertThat(read != null)
        .isEqualTo(bytes.length >= 10 && bytes.length >= 10 + 4 * Byte.toUnsignedInt(bytes[9]));
    if (read != null) {
      assertThat(read.drained()).isEqualTo(bytes[8] % 2 != 0);
      assertThat(PathField.decode(read.encode())).isEqualTo(read);
    }
  }
}
