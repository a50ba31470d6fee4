package dev.starling.core.absence.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.absence.primary.probe.ProbedCard;
import dev.starling.core.absence.primary.protocol.Fitness;
import dev.starling.core.absence.primary.protocol.PromotionObstacle;
import dev.starling.core.absence.primary.protocol.ReplicaReport;
import dev.starling.core.absence.primary.protocol.Role;
import dev.starling.core.absence.primary.protocol.Term;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PrimaryFieldTest {
  private static final List<ProbedCard> CARDS =
      List.of(new ProbedCard(ServiceIp.of("192.0.2.11"), true));

  private static Declared primary(long term) {
    return primary(term, ReplicaReport.Copies.NONE, PromotionObstacle.Reason.NONE);
  }

  private static Declared primary(
      long term, ReplicaReport.Copies copies, PromotionObstacle.Reason obstacle) {
    var held = new Term(term, "n1");
    var vote = new ReplicaReport.Vote(held, 7, true);
    var report =
        new ReplicaReport(
            Role.PRIMARY,
            Fitness.FIT,
            true,
            true,
            Term.NONE,
            -term,
            vote,
            held,
            term,
            true,
            true,
            false,
            false,
            copies);
    return new Declared(report, 3_000_000_000L, false, obstacle, new Wish("n2", true));
  }

  private static PrimaryField field(int services, IntUnaryOperator term) {
    Map<ServiceIp, Declared> entries = new HashMap<>();
    for (int i = 0; i < services; i++) {
      entries.put(ServiceIp.of("10.0." + i / 250 + "." + i % 250), primary(term.applyAsInt(i)));
    }
    Map<ServiceIp, Integer> keys = new HashMap<>();
    entries.keySet().forEach(ip -> keys.put(ip, 9));
    return new PrimaryField(false, true, CARDS, List.of("n3"), entries, keys);
  }

  @Test
  void theBytesOfAFieldStayAsTheyAre() {
    List<Byte> bytes = field(1, _ -> 2).encode(1_024);

    assertThat(bytes.stream().map(HexFormat.of()::toHexDigits).collect(Collectors.joining()))
        .isEqualTo(
            "020104c000020b01010000026e33000104000f0000000000000000000100fffffffffffffffe00000000000000020002026e31000000000000000700000000000000020002000000000000000200000bb800050003026e320001000a00000000000009");
    assertThat(PrimaryField.parse(bytes)).isEqualTo(field(1, _ -> 2));
  }

  /** A speaker of release 0.5 would refuse the whole field for a reason that it does not know. */
  @Test
  void aNewerReasonTravelsAsAnOlderOne() {
    var copies = new ReplicaReport.Copies(true, false, true);
    ServiceIp ip = ServiceIp.of("10.0.0.1");
    var entries = Map.of(ip, primary(2, copies, PromotionObstacle.Reason.UNLISTED));
    var field = new PrimaryField(false, true, CARDS, List.of(), entries, Map.of(ip, 9));

    assertThat(Objects.requireNonNull(PrimaryField.parse(field.encode(1_024))).entries())
        .containsEntry(ip, primary(2, copies, PromotionObstacle.Reason.HOST_ANSWERS));
  }

  @Test
  void servicesWithOneHistoryShareTheirBytes() {
    assertThat(PrimaryField.parse(field(1_000, _ -> 2).encode(7_000)))
        .isEqualTo(field(1_000, _ -> 2));
  }

  @Test
  void aFieldThatDoesNotFitSaysSo() {
    PrimaryField whole = field(100, i -> i + 1);

    PrimaryField read = Objects.requireNonNull(PrimaryField.parse(whole.encode(1_024)));

    assertThat(read.partial()).isTrue();
    assertThat(read.entries()).isNotEmpty().hasSizeLessThan(100);
    assertThat(whole.entries()).containsAllEntriesOf(read.entries());
    assertThat(PrimaryField.parse(whole.encode(8_192))).isEqualTo(whole);
    assertThat(PrimaryField.parse(whole.encode(6))).isEqualTo(PrimaryField.UNKNOWN);
  }
}
