package dev.starling.core.ownership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StandingTest {
  private static final ServiceIp V4 = ServiceIp.of("192.0.2.100");
  private static final ServiceIp NEXT = ServiceIp.of("192.0.2.101");
  private static final ServiceIp V6 = ServiceIp.of("2001:db8::100");
  private static final Standing.Entry WEB =
      new Standing.Entry(new Bid(ServiceHealth.DEMOTED, false, 1), true, List.of(V6, V4));

  /** Other releases read these bytes. */
  @Test
  void theBytesAreThoseOfTheWireProtocol() {
    Standing standing =
        Standing.of(
            SeverityCodec.HOSTS, Bid.NEUTRAL, 30_000, 7, List.of(WEB), setOf(V4, NEXT), 1_000);

    assertThat(hex(standing))
        .isEqualTo(
            "04ff"
                + "0000000000007530"
                + "00000007"
                + "0001"
                + ("0901" + "0002" + "8020010db8000000000000000000000100" + "00c0000264")
                + ("0002" + "00c0000264" + "0365"));
    assertThat(standing.entries()).containsOnlyKeys(V4, V6).containsValue(WEB);
    assertThat(standing.held()).containsExactly(V4, NEXT);
  }

  @Test
  void aFieldThatIsCutShortIsRefusedAndALongerOneIsRead() {
    List<Byte> field =
        Standing.of(SeverityCodec.HOSTS, Bid.NEUTRAL, 0, 0, List.of(WEB), setOf(V4, NEXT), 1_000)
            .field();
    for (int length = 0; length < field.size(); length++) {
      assertThat(Standing.parse(SeverityCodec.HOSTS, field.subList(0, length))).isNull();
    }

    Standing longer =
        Standing.parse(
            SeverityCodec.HOSTS, Stream.concat(field.stream(), Stream.of((byte) 7)).toList());

    assertThat(Objects.requireNonNull(longer).held()).containsExactly(V4, NEXT);
  }

  @Test
  void whatDoesNotFitIsLeftOutButNeverAPartOfAService() {
    for (int room = 18; room <= 51; room++) {
      Standing standing =
          Standing.of(SeverityCodec.HOSTS, Bid.NEUTRAL, 0, 0, List.of(WEB), setOf(V4, NEXT), room);

      assertThat(standing.field()).hasSizeLessThanOrEqualTo(room);
      assertThat(standing.entries()).hasSize(room >= 44 ? 2 : 0);
    }
  }

  @Test
  void aWeightFollowsTheBytesThatOlderReleasesRead() {
    var entry = new Standing.Entry(WEB.bid().withWeight(200), false, List.of(V4));
    assertThat(
            hex(Standing.of(SeverityCodec.HOSTS, Bid.NEUTRAL, 0, 0, List.of(entry), setOf(), 100)))
        .endsWith("0001" + "1101" + "000100c0000264" + "0000" + "c8");
    for (int room = 18; room <= 40; room++) {
      Standing standing =
          Standing.of(
              SeverityCodec.HOSTS, Bid.NEUTRAL, 0, 0, List.of(entry), setOf(V4, NEXT), room);
      assertThat(standing.field()).hasSizeLessThanOrEqualTo(room);
      assertThat(standing.entries().get(V4)).isEqualTo(room >= 28 ? entry : null);
    }
  }

  private static SortedSet<ServiceIp> setOf(ServiceIp... ips) {
    return new TreeSet<>(List.of(ips));
  }

  private static String hex(Standing standing) {
    return standing.field().stream().map(HexFormat.of()::toHexDigits).collect(Collectors.joining());
  }
}
