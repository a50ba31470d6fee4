package dev.starling.chaos.links;

import dev.starling.chaos.Bounds;
import dev.starling.chaos.LabSetup;

/** Stalls in a pair, where the speaker that still runs has no majority. */
class StalledPairIT extends StallCase {
  @Override
  protected LabSetup setup() {
    return speakers(2);
  }

  @Override
  double powerCutMillis() {
    return Bounds.LAST_ONE_MILLIS;
  }
}
