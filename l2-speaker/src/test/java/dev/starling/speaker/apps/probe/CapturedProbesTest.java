package dev.starling.speaker.apps.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.health.serviceprobe.Observation;
import dev.starling.core.health.serviceprobe.RoundResult;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.health.serviceprobe.ServiceProbeRound.Kind;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.probe.TcpFrame;
import dev.starling.netfilter.probe.TcpFrame.End;
import dev.starling.speaker.apps.probe.ServiceProbeMessage.Entry;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class CapturedProbesTest {
  private static final int ROUND = 0x1000;
  private static final End PEER = new End(new MacAddress(2), ServiceIp.of("192.0.2.12"), 61_000);
  private static final Entry OWN =
      new Entry(
          new ServicePort(ServiceIp.of("192.0.2.100"), 80),
          new MacAddress(0x0200_0000_0001L),
          ServiceIp.of("192.0.2.11"),
          true,
          Observation.Listening.UNKNOWN,
          0,
          0);

  private final CapturedProbes seen = new CapturedProbes(ROUND);

  private void arrives(int number) {
    seen.addProbes(
        List.of(new TcpFrame(PEER, OWN.end(false), ROUND + 2 * number, 0, TcpFrame.SYN)));
  }

  private void leaves(int number) {
    seen.addProbes(
        List.of(
            new TcpFrame(
                new End(OWN.mac(), PEER.ip(), PEER.port()),
                new End(PEER.mac(), OWN.port().ip(), 80),
                ROUND + 2 * number,
                0,
                TcpFrame.SYN)));
  }

  @Test
  void aLostProbeSaysNothingAndOneThatIsRoutedToTheOwnerFails() {
    assertThat(seen.judge(OWN, OWN, Kind.SAMPLE)).isNull();
    arrives(3);
    Entry answered = OWN.withAnswers(1, 0);
    assertThat(seen.judge(OWN, answered, Kind.SAMPLE)).isEqualTo(answered);
    leaves(3);
    assertThat(seen.judge(OWN, answered, Kind.SAMPLE)).isEqualTo(OWN);
  }

  @Test
  void theDataPlaneIsJudgedOnlyAgainstTheUnusedPort() {
    List.of(0, 1, 2).forEach(this::arrives);
    assertThat(seen.forwarding(OWN)).isEqualTo(RoundResult.Forwarding.UNKNOWN);
    leaves(2);
    assertThat(seen.forwarding(OWN)).isEqualTo(RoundResult.Forwarding.NONE);
    leaves(1);
    assertThat(seen.forwarding(OWN)).isEqualTo(RoundResult.Forwarding.NO_SYN);
    leaves(0);
    assertThat(seen.forwarding(OWN)).isEqualTo(RoundResult.Forwarding.ALL);
  }

  @Test
  void aPolicyThatLetsOutOnlyPacketsForTheNodesLetsNoServicePass() {
    List.of(0, 1, 2).forEach(this::arrives);
    var from = new End(OWN.mac(), PEER.ip(), PEER.port());
    var to = new End(PEER.mac(), OWN.address(), 9);
    seen.addProbes(List.of(new TcpFrame(from, to, ROUND + 4, 0, TcpFrame.ACK)));
    assertThat(seen.forwarding(OWN)).isEqualTo(RoundResult.Forwarding.NONE);
  }

  @Test
  void aProbeThatAProxyHasTranslatedHasNotPassedTheRules() {
    List.of(0, 1, 2).forEach(this::arrives);
    leaves(2);
    var from = new End(OWN.mac(), PEER.ip(), PEER.port());
    var pod = new End(PEER.mac(), ServiceIp.of("10.244.1.7"), 80);
    seen.addProbes(
        List.of(
            new TcpFrame(from, pod, ROUND, 0, TcpFrame.SYN),
            new TcpFrame(from, pod, ROUND + 2, 0, TcpFrame.ACK)));
    assertThat(seen.forwarding(OWN)).isEqualTo(RoundResult.Forwarding.NONE);
  }

  @Test
  void theBytesOfARequestAreReleased() {
    var request =
        new ServiceProbeMessage(
            false,
            ROUND,
            Kind.COMPARE,
            RoundResult.ProxyHealth.HEALTHY,
            7,
            List.of(OWN),
            List.of());
    assertThat(HexFormat.of().formatHex(request.encode()))
        .isEqualTo(
            "50000000100002010000000000000007"
                + "0104c00002640050000002000000000104c000020b0100000000");
  }
}
