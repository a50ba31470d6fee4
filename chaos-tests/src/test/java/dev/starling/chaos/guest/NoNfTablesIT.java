package dev.starling.chaos.guest;

import dev.starling.chaos.nodes.SpeakerSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The setting {@code connections} on a kernel without nf_tables. */
@Tag("long")
@Tag("connections")
@Tag("alone")
class NoNfTablesIT extends GuestCase {
  @Override
  SpeakerSettings settings(String address) {
    return super.settings(address).with("connections", "{drain: 5m, reset: true}");
  }

  @Test
  void theStatusSaysWhyAndTheIpsStillMove() {
    rack.bond("active-backup");
    serveOn("bond0");
    awaitStatus("nf_tables");
    drain(true);
    awaitServedBy(PEER, ALL);
    drain(false);
    awaitServedBy(GUEST, ALL);
  }
}
