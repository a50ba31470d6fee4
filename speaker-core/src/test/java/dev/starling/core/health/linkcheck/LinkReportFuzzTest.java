package dev.starling.core.health.linkcheck;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.stream.IntStream;

class LinkReportFuzzTest {
  @FuzzTest
  void acceptedReportsAreWithinTheLimitsAndSurviveARoundTrip(byte[] bytes) {
    List<LinkReport> reports =
        LinkReport.parse(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    if (reports != null) {
      assertThat(reports).hasSizeLessThanOrEqualTo(LinkReport.LINKS_MAX);
      assertThat(LinkReport.parse(LinkReport.encode(reports))).isEqualTo(reports);
    }
  }
}
