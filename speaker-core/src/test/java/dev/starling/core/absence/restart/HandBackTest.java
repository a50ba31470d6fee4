package dev.starling.core.absence.restart;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HandBackTest {
  private static final ServiceIp FIRST = ServiceIp.of("192.0.2.1");
  private static final ServiceIp LATE = ServiceIp.of("192.0.2.2");
  private static final MacAddress OWNER = new MacAddress(0x0200_0000_0001L);

  private final HandBack handBack = new HandBack();

  @BeforeEach
  void announceOneOfTwoIps() {
    var published = Map.of("eth0", Map.of(FIRST, OWNER, LATE, OWNER));
    handBack.begin(FIRST, "n1", published, 0);
    handBack.begin(LATE, "n1", published, 0);
    handBack.announced(FIRST);
  }

  @Test
  void theProxyAnswersForAnIpWhoseClaimStillWaits() {
    assertThat(answers()).containsEntry(LATE, OWNER);
    assertThat(handBack.announced(LATE)).isTrue();
    assertThat(answers()).isEmpty();
  }

  @Test
  void theAnswersEndIfThatIpMovesInstead() {
    assertThat(handBack.retain((ip, _) -> !ip.equals(LATE))).isTrue();
    assertThat(answers()).isEmpty();
  }

  private Map<ServiceIp, MacAddress> answers() {
    return handBack.answers().getOrDefault("eth0", Map.of());
  }
}
