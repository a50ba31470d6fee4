package dev.starling.settings.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.bgpplan.Peering;
import dev.starling.settings.ServiceFiles;
import dev.starling.settings.plan.FilePlan;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbePortsTest {
  static final String SERVICE = "checks: [{tcp: 8404}], probePorts: [80, 443/tcp]";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        SERVICE + " | 80 443",
        "checks: [{tcp: 8404}] | 8404?",
        "checks: [{tcp: 8404}], balance: {ports: [25, udp/53]} | 25",
        "balance: {ports: [25]}, probePorts: [80] | 80",
        "checks: [{tcp: 8404}], probePorts: [] | ''"
      })
  void namedPortsPrecedeTheGuess(String settings, String ports) {
    assertThat(
            FilePlan.of(Objects.requireNonNull(read(settings).config()), Peering.NONE)
                .probes()
                .targets()
                .entrySet()
                .stream()
                .map(it -> it.getKey().port() + (it.getValue().guessed() ? "?" : ""))
                .distinct()
                .collect(Collectors.joining(" ")))
        .isEqualTo(ports);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "probePorts: [udp/53] | is a UDP port",
        "probePorts: [80, tcp/80] | is given twice",
        "probePorts: [80-90] | is a range",
        "probePorts: [http] | give a TCP port",
        "probePorts: [1, 2, 3, 4, 5] | at most 4",
        "probePorts: [80], onClaim: [a] | differ on purpose",
        "probePorts: [80], announce: [provider], routeCommand: [a] | that a provider routes"
      })
  void aMistakeNamesItsCause(String settings, String fault) {
    assertThat(read(settings).faults())
        .map(it -> it.text("f"))
        .singleElement()
        .asString()
        .contains(fault);
  }

  private static ConfigFile.Reading read(String settings) {
    String text = ServiceFiles.text(ServiceFiles.web(settings));
    return ConfigFile.read(text.getBytes(StandardCharsets.UTF_8), Surroundings.named("n1"));
  }
}
