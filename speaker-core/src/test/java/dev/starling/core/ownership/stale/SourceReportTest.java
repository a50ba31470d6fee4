package dev.starling.core.ownership.stale;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SourceReportTest {
  @Test
  void theBytesStayAsReleased() {
    var ips = new TreeSet<>(Set.of(ServiceIp.of("192.0.2.1")));
    var report = new SourceReport(14, true, ips, new TreeMap<>(Map.of(7L, ips)));

    assertThat(report.encode().stream().map("%02x"::formatted).collect(Collectors.joining()))
        .isEqualTo("01000e" + "000100c0000201" + "0001" + "0000000000000007" + "000100c0000201");
  }

  @Test
  void tooManyIpsDisplaceNoNode() {
    SortedSet<ServiceIp> ips = new TreeSet<>();
    for (int i = 0; i < 5_000; i++) {
      ips.add(ServiceIp.of("10.0." + i / 250 + "." + (1 + i % 250)));
    }
    var report = new SourceReport(14, false, ips, new TreeMap<>(Map.of(1L, ips, 2L, ips)));

    SourceReport read = Objects.requireNonNull(SourceReport.parse(report.encode()));

    assertThat(read.grants()).containsOnlyKeys(1L, 2L);
    assertThat(read.asks()).hasSizeGreaterThan(1_000);
    assertThat(read.grants().get(1L)).hasSizeGreaterThan(3_000);
  }
}
