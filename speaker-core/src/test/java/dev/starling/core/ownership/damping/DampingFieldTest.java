package dev.starling.core.ownership.damping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.damping.DampingField.Count;
import dev.starling.core.ownership.damping.DampingField.Delay;
import dev.starling.core.ownership.damping.DampingField.Report;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DampingFieldTest {
  private static final String HEX =
      "000000050301 02 000300001b58 04c000026402ffffffff 01 0000000000000009000000020200";
  private static final DampingField FIELD =
      new DampingField(
          new Count(5, 3, true),
          List.of(
              new Delay(null, 3, 7_000), new Delay(ServiceIp.of("192.0.2.100"), 2, Delay.UNFIT)),
          List.of(new Report(9, new Count(2, 2, false))));

  @Test
  void theBytesAreStableAndALaterBuildMayAppendMore() {
    assertThat(FIELD.encode()).isEqualTo(bytes(HEX));
    assertThat(DampingField.parse(bytes(HEX + "ff"))).isEqualTo(FIELD);
  }

  @Test
  void aFieldThatIsCutShortDeclaresNothing() {
    List<Byte> whole = bytes(HEX);
    for (int size = 0; size < whole.size(); size++) {
      assertThat(DampingField.parse(whole.subList(0, size))).isEqualTo(DampingField.NONE);
    }
  }

  @Test
  void theLargestFieldFits() {
    var largest =
        new DampingField(
            FIELD.own(),
            Collections.nCopies(100, new Delay(ServiceIp.of("2001:db8::1"), 255, 300_000)),
            Collections.nCopies(100, FIELD.reports().getFirst()));
    assertThat(largest.encode()).hasSize(1_160);
    assertThat(DampingField.parse(largest.encode())).isEqualTo(largest);
  }

  private static List<Byte> bytes(String hex) {
    byte[] all = HexFormat.of().parseHex(hex.replace(" ", ""));
    return IntStream.range(0, all.length).mapToObj(i -> all[i]).toList();
  }
}
