package dev.starling.speaker.apps.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.health.serviceprobe.Observation.Clients;
import dev.starling.core.health.serviceprobe.RoundResult;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.health.serviceprobe.ServiceProbeRound;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.probe.TcpFrame;
import dev.starling.netfilter.probe.TcpFrame.End;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HandshakesTest {
  private static final End SERVER = new End(new MacAddress(1), ServiceIp.of("192.0.2.100"), 80);
  private static final End PEER = new End(new MacAddress(2), ServiceIp.of("192.0.2.12"), 61_000);
  private static final End CLIENT = new End(new MacAddress(3), ServiceIp.of("192.0.2.50"), 62_000);
  private static final TcpFrame SYN = new TcpFrame(CLIENT, SERVER, 7, 0, TcpFrame.SYN);

  private static Clients judge(TcpFrame... frames) {
    var seen = new Handshakes();
    seen.add(List.of(frames));
    return seen.at(new ServicePort(SERVER.ip(), 80), SERVER.mac(), Set.of(PEER.ip()));
  }

  private static End at(long mac, End end) {
    return new End(new MacAddress(mac), end.ip(), end.port());
  }

  @Test
  void aClientFailsUnlessAnyCardAnswersIt() {
    assertThat(judge(SYN)).isEqualTo(Clients.UNANSWERED);
    assertThat(judge(SYN, new TcpFrame(at(9, SERVER), CLIENT, 0, 8, TcpFrame.SYN | TcpFrame.ACK)))
        .isEqualTo(Clients.ACCEPTED);
  }

  @Test
  void peersLocalClientsAndForwardedFlowsSayNothing() {
    assertThat(judge(new TcpFrame(PEER, SERVER, 7, 0, TcpFrame.SYN))).isEqualTo(Clients.NONE);
    assertThat(judge(new TcpFrame(at(0, SERVER), at(0, CLIENT), 0, 8, TcpFrame.SYN | TcpFrame.ACK)))
        .isEqualTo(Clients.NONE);
    assertThat(judge(SYN, new TcpFrame(at(1, CLIENT), at(2, SERVER), 7, 0, TcpFrame.SYN)))
        .isEqualTo(Clients.NONE);
  }

  @Test
  void aConfirmationIsAComparisonWithOneMoreByte() {
    var request =
        new ServiceProbeMessage(
            false,
            0,
            ServiceProbeRound.Kind.CONFIRM,
            RoundResult.ProxyHealth.UNKNOWN,
            0,
            List.of(),
            List.of());
    byte[] bytes = request.encode();
    assertThat(ServiceProbeMessage.parse(bytes)).isEqualTo(request);
    assertThat(
            Objects.requireNonNull(
                    ServiceProbeMessage.parse(Arrays.copyOf(bytes, bytes.length - 1)))
                .kind())
        .isEqualTo(ServiceProbeRound.Kind.COMPARE);
  }
}
