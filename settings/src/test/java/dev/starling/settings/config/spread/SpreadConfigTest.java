package dev.starling.settings.config.spread;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.spread.SpreadPlan;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.settings.Configs;
import dev.starling.settings.config.FeatureRows;
import dev.starling.settings.plan.FilePlan;
import org.junit.jupiter.api.Test;

class SpreadConfigTest {
  private static final String FULL = Configs.THREE + "spread: even\n";

  @Test
  void thePlanIsEvenOnlyIfTheFileSaysSo() {
    assertThat(SpreadPlan.isEven(FilePlan.of(Configs.extended(FULL), Peering.NONE))).isTrue();
    assertThat(SpreadPlan.isEven(FilePlan.of(Configs.extended(Configs.THREE), Peering.NONE)))
        .isFalse();
  }

  @Test
  void everySettingIsInTheFullFile() {
    FeatureRows.assertAllUsed(new SpreadSettingsFeature(), FULL);
  }
}
