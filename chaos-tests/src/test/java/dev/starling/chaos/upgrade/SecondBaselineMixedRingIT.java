package dev.starling.chaos.upgrade;

import org.junit.jupiter.api.Tag;

/** The same with the second baseline, which has no stall grace. */
@Tag("long")
@Tag("upgrade")
class SecondBaselineMixedRingIT extends MixedRingIT {
  @Override
  Baseline baseline() {
    return Baseline.SECOND;
  }
}
