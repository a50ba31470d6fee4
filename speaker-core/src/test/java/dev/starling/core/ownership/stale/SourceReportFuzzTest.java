package dev.starling.core.ownership.stale;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.math.BigInteger;
import java.util.Objects;
import java.util.stream.IntStream;

class SourceReportFuzzTest {
  @FuzzTest
  void anAcceptedReportIsWrittenBack(byte[] bytes) {
    SourceReport read =
        SourceReport.parse(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    if (read == null) {
      return;
    }
    assertThat(read.silentSeconds()).isEqualTo(new BigInteger(1, bytes, 1, 2).intValueExact());
    SourceReport again = Objects.requireNonNull(SourceReport.parse(read.encode()));
    assertThat(read.asks().containsAll(again.asks())).isTrue();
    if (bytes.length < 200) {
      assertThat(again).isEqualTo(read);
    }
  }
}
