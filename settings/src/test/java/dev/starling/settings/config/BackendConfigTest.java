package dev.starling.settings.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.settings.config.bgp.FrrSettings;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackendConfigTest {
  static final String FULL = "backend: frr-k8s, frrK8s: {namespace: frr}";

  private static final String CLUSTER = "kubernetes: {namespace: lb, metallbNamespace: metallb}";

  private static ConfigFile.Reading read(String source, String bgp) {
    String yaml = "keyFile: key\n%s\nbgp: {%s}\n".formatted(source, bgp);
    return ConfigFile.read(
        yaml.getBytes(StandardCharsets.UTF_8), new Surroundings("n1", "192.0.2.1", null));
  }

  private static FrrSettings frr(String bgp) {
    return Objects.requireNonNull(read(CLUSTER, bgp).config()).frr();
  }

  @Test
  void theNamespaceIsMetalLbsUnlessGivenAndAChangeNeedsARestart() {
    FrrSettings usual = frr("backend: frr-k8s, fastWithdrawal: false, staticBfd: []");
    FrrSettings own = frr(FULL);

    assertThat(usual.frrK8sNamespace()).isEqualTo("metallb");
    assertThat(own.frrK8sNamespace()).isEqualTo("frr");
    assertThat(usual.restartNeeded(own)).containsExactly("bgp.frrK8s.namespace");
    assertThat(usual.restartNeeded(frr("backend: frr"))).containsExactly("bgp.backend");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backend: native                                     | frr-k8s
          frrK8s: {namespace: frr}                            | no effect without backend
          backend: frr-k8s, frrK8s: {namespace: A_b}          | not a namespace name
          backend: frr-k8s, frrK8s: frr                       | is a single value
          backend: frr-k8s, listenPort: 179                   | chooses the port
          backend: frr-k8s, fastWithdrawal: true              | has no MED
          backend: frr-k8s, guardTimeout: 1s                  | has no guard
          backend: frr-k8s, staticBfd: [{address: 192.0.2.9}] | no BFD without BGP
          backend: frr-k8s, frr.programs: /opt                | runs the daemons
          """)
  void whatCannotWorkIsRefusedWithItsCause(String bgp, String cause) {
    assertThat(read(CLUSTER, bgp).config()).isNull();
    assertThat(read(CLUSTER, bgp).faults().toString()).contains(cause);
  }

  @Test
  void aHostHasNoFrrK8s() {
    assertThat(read("oneNodeCluster: true", "backend: frr-k8s").faults().toString())
        .contains("needs the section kubernetes");
  }
}
