package dev.starling.core.health.serviceprobe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortVerdictsTest {
  private static final Observation REFUSED = Observation.of(Observation.Clients.NONE);

  @ParameterizedTest
  @CsvSource({"HOSTS, true", "KUBERNETES, false"})
  void onlyKubernetesDelaysATrialForTheRefusalOfAnotherPort(ServiceProbePace pace, boolean tried) {
    var unused = new ServicePort(ServiceIp.of("192.0.2.1"), 80);
    var closed = new ServicePort(ServiceIp.of("192.0.2.1"), 443);
    var verdicts = new PortVerdicts();
    verdicts.pace = pace;

    verdicts.sampled(Map.of(unused, REFUSED), 0);
    verdicts.sampled(Map.of(closed, REFUSED), 19_999_000_000L);

    assertThat(verdicts.isOnTrial(closed)).isEqualTo(tried);
  }
}
