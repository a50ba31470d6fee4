package dev.starling.arpndp.responder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecentAskersTest {
  private static final long MAC = 0x0200_0000_1000L;

  private final RecentAskers askers = new RecentAskers();

  private List<MacAddress> turn() {
    List<MacAddress> macs = new ArrayList<>();
    askers.nextTurn((_, mac) -> macs.add(mac));
    return macs;
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.50, 192.0.2.1, true",
    "2001:db8::50, 2001:db8::100, true",
    "fe80::50, 2001:db8::100, true",
    "0.0.0.0, 192.0.2.100, false",
    "192.0.2.1, 192.0.2.100, false",
    "192.0.2.100, 192.0.2.1, false"
  })
  void theSenderOfARequestIsKeptUnlessItIsAWitnessOrHasNoAddressOfItsOwn(
      String sender, String target, boolean kept) {
    var responder =
        new Responder(() -> 0, () -> Long.MAX_VALUE, Radar.DEAF, Responder.answerLimit());
    var ips = List.of(InetAddress.ofLiteral("192.0.2.100"), InetAddress.ofLiteral("2001:db8::100"));
    responder.publish(
        AnswerTable.of(ReferenceTable.OWN, ips, List.of(InetAddress.ofLiteral("192.0.2.1"))));
    InetAddress source = InetAddress.ofLiteral(sender);
    byte[] frame =
        WitnessProbe.frame(InetAddress.ofLiteral(target), new MacAddress(MAC), List.of(source))
            .orElseThrow();
    var _ = responder.respond(frame, frame.length, new byte[Responder.LONGEST_ANSWER]);

    List<InetAddress> probed = new ArrayList<>();
    responder.nextAskers((ip, _) -> probed.add(ip));
    assertThat(probed).isEqualTo(kept ? List.of(source) : List.of());
  }

  @ParameterizedTest
  @CsvSource({"192.0.2.50, true", "2001:db8::50, true", "192.0.2.1, false", "192.0.2.100, false"})
  void aNeighbourOfTheKernelIsKeptUnlessItIsAWitnessOrAServiceIp(String ip, boolean kept) {
    var responder =
        new Responder(() -> 0, () -> Long.MAX_VALUE, Radar.DEAF, Responder.answerLimit());
    responder.publish(
        AnswerTable.of(
            ReferenceTable.OWN,
            List.of(InetAddress.ofLiteral("192.0.2.100")),
            List.of(InetAddress.ofLiteral("192.0.2.1"))));
    responder.addNeighbour(InetAddress.ofLiteral(ip), new MacAddress(MAC));

    List<InetAddress> probed = new ArrayList<>();
    responder.nextAskers((each, _) -> probed.add(each));
    assertThat(probed).isEqualTo(kept ? List.of(InetAddress.ofLiteral(ip)) : List.of());
  }

  @Test
  void aFloodFromOneMachineDisplacesNoOther() {
    askers.add(MAC, 1);
    for (int ip = 0; ip < 10_000; ip++) {
      askers.add(MAC + 1, ip);
    }
    assertThat(turn()).containsExactly(new MacAddress(MAC + 1), new MacAddress(MAC));
  }

  @Test
  void aBusyLinkGetsAFewProbesInEachTurnAndTheNewestMachineGetsOne() {
    for (int i = 0; i <= 10_000; i++) {
      askers.add(MAC + i, i);
    }
    Set<MacAddress> all = new HashSet<>();
    for (int i = 0; i < 8; i++) {
      List<MacAddress> macs = turn();
      assertThat(macs).hasSize(RecentAskers.PER_TURN).contains(new MacAddress(MAC + 10_000));
      all.addAll(macs);
    }
    assertThat(all).hasSize(RecentAskers.CAPACITY);
  }
}
