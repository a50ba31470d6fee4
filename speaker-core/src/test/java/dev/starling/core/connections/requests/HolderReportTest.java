package dev.starling.core.connections.requests;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.requests.HolderReport.Flag;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HolderReportTest {
  /** A ready holder without cards that drains the key 1 and serves the key 2, as e5bce61e sends. */
  private static final String OLDER = "0500" + "000100000001" + "000100000002" + "00";

  @Test
  void theRanksFollowWhatAnOlderReleaseReads() {
    var report = holder(Set.of(2), List.of(), Map.of(2, 3));
    assertThat(report.encode(10)).isEqualTo(bytes(OLDER + "00" + "020003"));
    assertThat(HolderReport.decode(report.encode(10))).isEqualTo(report);
  }

  @Test
  void anOlderReleaseHasNoRanks() {
    HolderReport older = requireNonNull(HolderReport.decode(bytes(OLDER)));
    assertThat(older.holds(2)).isTrue();
    assertThat(older.ranks()).isNull();
  }

  @Test
  void moreAbsentNodesThanAnOlderReleaseAcceptsTravelInTheExtension() {
    var absent =
        IntStream.range(0, 7)
            .mapToObj(
                i ->
                    new HolderReport.Absence(
                        "n" + i, i, holder(Set.of(2), List.of(), Map.of(1, i + 1))))
            .toList();
    var report = holder(Set.of(2), absent, Map.of());
    assertThat(report.encode(20).get(14)).isEqualTo((byte) 3);
    assertThat(HolderReport.decode(report.encode(20))).isEqualTo(report);
  }

  @Test
  void theRanksTakeNoRoomFromAThousandKeys() {
    Set<Integer> keys = IntStream.range(2, 1_001).boxed().collect(Collectors.toSet());
    var report = holder(keys, List.of(), Map.of(500, 1));
    assertThat(HolderReport.decode(report.encode(1_000))).isEqualTo(report);
    assertThat(requireNonNull(HolderReport.decode(report.encode(999))).ranks()).isNull();
  }

  private static HolderReport holder(
      Set<Integer> serving, List<HolderReport.Absence> absent, Map<Integer, Integer> ranks) {
    return new HolderReport(
        Set.of(Flag.FORWARDS, Flag.READY), List.of(), Set.of(1), serving, absent, ranks);
  }

  private static List<Byte> bytes(String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex);
    return IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList();
  }
}
