package dev.starling.arpndp.link;

import static org.awaitility.Awaitility.await;

import dev.starling.arpndp.netns.NetworkNamespace;
import dev.starling.arpndp.netns.Requirements;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressEventsIT {
  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.1/24", "2001:db8::1/64"})
  void anAddedAndARemovedAddressAreEachReportedOnce(String address) {
    Requirements.namespaces();
    try (NetworkNamespace host = NetworkNamespace.create()) {
      host.ip("link", "set", "lo", "up");
      try (AddressEvents events = host.call(AddressEvents::new)) {
        for (String change : List.of("add", "del")) {
          await().during(Duration.ofMillis(150)).until(() -> !events.poll());
          host.ip("address", change, address, "dev", "lo");
          await().atMost(Duration.ofSeconds(2)).until(events::poll);
        }
      }
    }
  }
}
