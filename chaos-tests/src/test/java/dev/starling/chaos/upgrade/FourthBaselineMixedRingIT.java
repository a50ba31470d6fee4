package dev.starling.chaos.upgrade;

import org.junit.jupiter.api.Tag;

/** The same with the fourth baseline, which has no service probes. */
@Tag("long")
@Tag("upgrade")
class FourthBaselineMixedRingIT extends MixedRingIT {
  @Override
  Baseline baseline() {
    return Baseline.FOURTH;
  }
}
