package dev.starling.core.announce.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.stream.IntStream;

class CallReportFuzzTest {
  @FuzzTest
  void acceptedReportsSurviveTheirEncoding(byte[] bytes) {
    var read = CallReport.parse(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    List<Byte> written = read == null ? null : CallReport.encode(read);
    if (written != null) {
      assertThat(written.size()).isLessThanOrEqualTo(bytes.length);
      assertThat(CallReport.parse(written)).isEqualTo(read);
    }
  }
}
