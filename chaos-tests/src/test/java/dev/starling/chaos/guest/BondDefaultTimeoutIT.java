package dev.starling.chaos.guest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A bond with {@code miimon 100} against the default detection, which needs a quiet machine. */
@Tag("long")
@Tag("links")
@Tag("alone")
class BondDefaultTimeoutIT extends GuestCase {
  @Override
  String detection() {
    return "{timeout: 200ms}";
  }

  @Test
  void tenPortFailoversMoveNoIp() {
    rack.bond("active-backup");
    serveOn("bond0");
    for (int round = 0; round < 5; round++) {
      failEachPort();
    }
  }
}
