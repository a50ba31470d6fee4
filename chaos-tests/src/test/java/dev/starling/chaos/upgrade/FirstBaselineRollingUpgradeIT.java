package dev.starling.chaos.upgrade;

/** The same with the first baseline, which negotiates no capability. */
class FirstBaselineRollingUpgradeIT extends RollingUpgradeIT {
  @Override
  Baseline baseline() {
    return Baseline.FIRST;
  }
}
