package dev.starling.chaos.upgrade;

import org.junit.jupiter.api.Tag;

/** The same with the first baseline, which negotiates no capability. */
@Tag("long")
@Tag("upgrade")
class FirstBaselineMixedRingIT extends MixedRingIT {
  @Override
  Baseline baseline() {
    return Baseline.FIRST;
  }
}
