package dev.starling.chaos.attack;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import org.junit.jupiter.api.Tag;

/** The same floods at speakers as they are by default: without real-time priority. */
@Tag("long")
@Tag("security")
@Tag("alone")
class OrdinaryPriorityFloodIT extends FloodAttackIT {
  @Override
  protected LabSetup setup() {
    return LabSetup.of(5, Needs.lab()).withObserver();
  }
}
