package dev.starling.core.connections.requests;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.stream.IntStream;

class HolderReportFuzzTest {
  @FuzzTest
  void anAcceptedReportIsWrittenBackWithinItsLimit(byte[] bytes) {
    HolderReport read =
        HolderReport.decode(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    if (read != null) {
      assertThat(read.forwards()).isEqualTo(bytes[0] % 2 != 0);
      assertThat(HolderReport.decode(read.encode(bytes.length))).isEqualTo(read);
      assertThat(read.encode(1)).hasSizeLessThanOrEqualTo(HolderReport.HEAD_BYTES + 4);
    }
  }
}
