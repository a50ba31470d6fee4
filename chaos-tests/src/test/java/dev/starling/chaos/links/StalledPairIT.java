package dev.starling.chaos.links;

import dev.starling.chaos.LabSetup;
import org.junit.jupiter.api.Tag;

/** Stalls in a pair, where the speaker that still runs has no majority. */
@Tag("hosts")
@Tag("long")
class StalledPairIT extends StallCase {
  @Override
  protected LabSetup setup() {
    return speakers(2);
  }
}
