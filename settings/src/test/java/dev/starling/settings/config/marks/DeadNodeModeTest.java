package dev.starling.settings.config.marks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.settings.config.AssignConfigTest;
import dev.starling.settings.config.FeatureRows;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeadNodeModeTest {
  static final String FULL =
      file("deadNodes: log, deadNodesAllServices: false," + " deadNodesBackends: false");

  @Test
  void theFileOverridesTheVariableWhichOverridesTheDefault() {
    Map<String, String> mark = Map.of("STARLING_DEAD_NODES", "mark");

    assertThat(MarkSettings.of(AssignConfigTest.good(file(""), Map.of())).mode())
        .isEqualTo(DeadNodeMode.IGNORE);
    assertThat(MarkSettings.of(AssignConfigTest.good(file(""), mark)).mode())
        .isEqualTo(DeadNodeMode.MARK);
    assertThat(MarkSettings.of(AssignConfigTest.good(FULL, mark)).mode())
        .isEqualTo(DeadNodeMode.LOG);
  }

  @Test
  void onlyAnnotatedServicesAreCoveredUnlessTheVariableOrTheFileSaysAll() {
    Map<String, String> all = Map.of("STARLING_DEAD_NODES_ALL_SERVICES", "true");

    assertThat(
            MarkSettings.of(AssignConfigTest.good(file("deadNodes: mark"), Map.of())).allServices())
        .isFalse();
    assertThat(MarkSettings.of(AssignConfigTest.good(file(""), all)).allServices()).isTrue();
    assertThat(MarkSettings.of(AssignConfigTest.good(FULL, all)).allServices()).isFalse();
  }

  @Test
  void backendsNeedAllServices() {
    Map<String, String> backends = Map.of("STARLING_DEAD_NODES_BACKENDS", "true");

    assertThat(
            MarkSettings.of(AssignConfigTest.good(file("deadNodesAllServices: true"), backends))
                .backends())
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

  @Test
  void everySettingIsInTheFullFile() {
    FeatureRows.assertAllUsed(new MarkSettingsFeature(), FULL);
  }
}
