package dev.starling.chaos.upgrade;

import org.junit.jupiter.api.Tag;

/** The same with the fifth baseline. */
@Tag("long")
@Tag("upgrade")
class FifthBaselineRollingUpgradeIT extends RollingUpgradeIT {
  @Override
  Baseline baseline() {
    return Baseline.FIFTH;
  }
}
