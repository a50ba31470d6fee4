package dev.starling.core.announce.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.math.BigInteger;
import java.util.Objects;
import java.util.stream.IntStream;

class RouteReportFuzzTest {
  @FuzzTest
  void anAcceptedReportIsWrittenBack(byte[] bytes) {
    RouteReport read =
        RouteReport.parse(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    if (read == null) {
      return;
    }
    assertThat(read.level()).isEqualTo(new BigInteger(1, bytes, 1, 4).longValueExact());
    RouteReport again = Objects.requireNonNull(RouteReport.parse(read.encode()));
    assertThat(again.blocksLevels()).isEqualTo(read.blocksLevels());
    assertThat(read.announced()).containsAll(again.announced());
    if (read.announced().size() + 2 * read.weights().size() < 150) {
      assertThat(again).isEqualTo(read);
    }
  }
}
