package dev.starling.settings.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class DeadNodeModeTest {
  static final String FULL =
      file(
          "deadNodes: log, deadNodesAllServices: false,"
              + " deadNodesBackends: false, avoidDeadPods: false, ping: false");

  @Test
  void theFileOverridesTheVariableWhichOverridesTheDefault() {
    Map<String, String> mark = Map.of("STARLING_DEAD_NODES", "mark");

    assertThat(AssignConfigTest.good(file(""), Map.of()).deadNodes())
        .isEqualTo(DeadNodeMode.IGNORE);
    assertThat(AssignConfigTest.good(file(""), mark).deadNodes()).isEqualTo(DeadNodeMode.MARK);
    assertThat(AssignConfigTest.good(FULL, mark).deadNodes()).isEqualTo(DeadNodeMode.LOG);
  }

  @Test
  void onlyAnnotatedServicesAreCoveredUnlessTheVariableOrTheFileSaysAll() {
    Map<String, String> all = Map.of("STARLING_DEAD_NODES_ALL_SERVICES", "true");

    assertThat(AssignConfigTest.good(file("deadNodes: mark"), Map.of()).deadNodesAllServices())
        .isFalse();
    assertThat(AssignConfigTest.good(file(""), all).deadNodesAllServices()).isTrue();
    assertThat(AssignConfigTest.good(FULL, all).deadNodesAllServices()).isFalse();
  }

  @Test
  void backendsNeedAllServices() {
    Map<String, String> backends = Map.of("STARLING_DEAD_NODES_BACKENDS", "true");

    assertThat(
            AssignConfigTest.good(file("deadNodesAllServices: true"), backends).deadNodesBackends())
        .isTrue();
    assertThat(AssignConfigTest.faults(file(""), backends).toString())
        .contains("needs kubernetes.deadNodesAllServices");
  }

  @Test
  void anUnknownModeNamesTheKnownOnes() {
    assertThat(AssignConfigTest.faults(file("deadNodes: true"), Map.of()).toString())
        .contains("kubernetes.deadNodes", "ignore or log or mark");
    assertThat(AssignConfigTest.faults(file(""), Map.of("STARLING_DEAD_NODES", "on")).toString())
        .contains("STARLING_DEAD_NODES", "ignore or log or mark");
  }

  private static String file(String setting) {
    return "keyFile: key\nkubernetes: {" + setting + "}";
  }
}
