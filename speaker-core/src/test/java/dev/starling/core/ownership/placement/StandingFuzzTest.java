package dev.starling.core.ownership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.core.Cast;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

class StandingFuzzTest {
  @FuzzTest
  void anAcceptedStandingIsWrittenBackAndOnlyReordersTheNodes(byte[] bytes) {
    Standing read =
        Standing.parse(
            SeverityCodec.HOSTS, IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    if (read == null) {
      return;
    }
    Standing again =
        Standing.of(
            SeverityCodec.HOSTS,
            read.fallback(),
            read.stableMillis(),
            0,
            List.of(),
            read.held(),
            17 * bytes.length);
    assertThat(again.held()).isEqualTo(read.held());
    assertThat(again.with(read.allotment(), 34 * bytes.length).allotment())
        .isEqualTo(read.allotment());
    assertThat(again.fallback()).isEqualTo(read.fallback());
    assertThat(again.stableMillis()).isEqualTo(read.stableMillis());

    var standings =
        new Standings(
            "a",
            List.of(Standing.NEUTRAL),
            new TreeMap<>(Map.of("b", read)),
            new TreeMap<>(),
            true);
    for (ServiceIp ip : read.entries().keySet().stream().limit(8).toList()) {
      assertThat(standings.order(ip, Cast.service(false, ip), List.of("a", "b", "c")))
          .containsExactlyInAnyOrder("a", "b", "c");
      assertThat(standings.excluded(ip)).isSubsetOf("b");
    }
  }
}
