package dev.starling.core.health.linkcheck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LinkReportTest {
  /** Released bytes: speakers of other builds read them. */
  private static final String WIRE =
      "0104657468310204c000020b181020010db800000000000000000000001140010100000000000000"
          + "0300000000000000020000000000000001";

  private static final LinkReport REPORT =
      new LinkReport(
          "eth1",
          List.of(
              new LinkAddress(ServiceIp.of("192.0.2.11"), 24),
              new LinkAddress(ServiceIp.of("2001:db8::11"), 64)),
          Reach.PEER,
          true,
          3,
          2,
          1);

  @Test
  void theBytesAreStable() {
    assertThat(LinkReport.encode(List.of(REPORT))).isEqualTo(bytes(WIRE));
    assertThat(LinkReport.parse(bytes(WIRE))).containsExactly(REPORT);
  }

  @Test
  void aLaterBuildMayAppendBytesButAShortFieldIsRefused() {
    assertThat(LinkReport.parse(bytes(WIRE + "ff"))).containsExactly(REPORT);
    for (int length = 0; length < WIRE.length(); length += 2) {
      assertThat(LinkReport.parse(bytes(WIRE.substring(0, length)))).isNull();
    }
  }

  private static List<Byte> bytes(String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex);
    return IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList();
  }
}
