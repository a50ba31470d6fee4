package dev.starling.core.ownership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.placement.Seniority.Level;
import dev.starling.election.ServiceIp;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SeniorityTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.100");

  private static Seniority of(Level level, int generation) {
    return new Seniority(generation, level, Map.of());
  }

  @Test
  void aNodeThatServesOutranksALaterOneThatDoesNot() {
    assertThat(of(Level.UNCONFIRMED, 1).outranks(of(Level.DORMANT, 9), IP)).isTrue();
    assertThat(of(Level.DORMANT, 9).outranks(of(Level.UNCONFIRMED, 1), IP)).isFalse();
  }

  @Test
  void anOwnerWithoutABreakOutranksASuccessorUnlessThatHadAQuorum() {
    assertThat(of(Level.UNBROKEN, 1).outranks(of(Level.UNCONFIRMED, 2), IP)).isTrue();
    assertThat(of(Level.CONFIRMED, 2).outranks(of(Level.UNBROKEN, 1), IP)).isTrue();
  }

  @Test
  void theGenerationDecidesOnlyBetweenHoldsThatNoQuorumHasConfirmed() {
    assertThat(of(Level.DORMANT, 2).outranks(of(Level.DORMANT, 1), IP)).isTrue();
    assertThat(of(Level.DORMANT, 1).outranks(of(Level.DORMANT, 1), IP)).isFalse();
    assertThat(of(Level.CONFIRMED, 2).outranks(Seniority.UNDECLARED, IP)).isFalse();
  }

  @Test
  void theWireFormatIsFixed() {
    assertThat(
            new Seniority(7, Level.DORMANT, Map.of(IP, Level.UNBROKEN))
                .encode().stream().map(HexFormat.of()::toHexDigits).collect(Collectors.joining()))
        .isEqualTo("0000000700" + "0000" + "0000" + "000100c0000264" + "0000");
  }

  @Test
  void aNodeComparesByWhatFitsIntoItsField() {
    SortedMap<ServiceIp, Level> levels = new TreeMap<>();
    for (int i = 0; i < 3_000; i++) {
      levels.put(
          ServiceIp.of("10.0." + i / 250 + "." + (i % 250 + 1)),
          i % 3 == 0 ? Level.UNBROKEN : Level.DORMANT);
    }
    Seniority declared = Seniority.of(1, levels);
    assertThat(declared.usual()).isEqualTo(Level.DORMANT);
    assertThat(declared.exceptions()).hasSizeBetween(200, 999);
    assertThat(Seniority.parse(declared.encode())).isEqualTo(declared);
  }
}
