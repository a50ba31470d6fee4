package dev.starling.chaos.upgrade;

import org.junit.jupiter.api.Tag;

/** The same with the third baseline, which has no firewall grace. */
@Tag("long")
@Tag("upgrade")
class ThirdBaselineRollingUpgradeIT extends RollingUpgradeIT {
  @Override
  Baseline baseline() {
    return Baseline.THIRD;
  }
}
