package dev.starling.core.announce.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RouteReportTest {
  @Test
  void theBytesOfAReportAreReleased() {
    var report =
        new RouteReport(
            true,
            false,
            MedLevel.FIRST,
            9,
            Set.of(ServiceIp.of("192.0.2.2"), ServiceIp.of("192.0.2.1")),
            false,
            false,
            Map.of(),
            false);
    assertThat(
            report.encode().stream()
                .map(each -> HexFormat.of().toHexDigits(each))
                .collect(Collectors.joining()))
        .isEqualTo("01ee6b280000000009000200c00002010302");
    assertThat(RouteReport.parse(report.encode())).isEqualTo(report);
  }

  @Test
  void aLargeReportKeepsItsLevelAndTheFirstIps() {
    Set<ServiceIp> ips =
        IntStream.range(0, 10_000)
            .mapToObj(i -> ServiceIp.of("10.0." + i / 256 + "." + i % 256))
            .collect(Collectors.toSet());
    List<Byte> field = new RouteReport(true, true, 7, 0, ips, true, true, Map.of(), false).encode();
    assertThat(field.size()).isLessThanOrEqualTo(RouteReport.BYTES_MAX);
    RouteReport read = Objects.requireNonNull(RouteReport.parse(field));
    assertThat(read.level()).isEqualTo(7);
    assertThat(read.announced()).hasSizeGreaterThan(1_500).isSubsetOf(ips);

    Map<ServiceIp, Integer> weights = ips.stream().collect(Collectors.toMap(ip -> ip, _ -> 200));
    field = new RouteReport(true, true, 7, 0, ips, true, true, weights, true).encode();
    assertThat(Objects.requireNonNull(RouteReport.parse(field)).weights().values())
        .hasSizeGreaterThan(150)
        .containsOnly(200);
  }
}
