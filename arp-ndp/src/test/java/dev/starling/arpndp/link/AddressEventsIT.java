package dev.starling.arpndp.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.arpndp.netns.NetworkNamespace;
import dev.starling.arpndp.netns.Requirements;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressEventsIT {
  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.1/24", "2001:db8::1/64"})
  void anAddedAndARemovedAddressAreEachReportedOnce(String address) {
    Requirements.namespaces();
    try (NetworkNamespace host = NetworkNamespace.create()) {
      host.ip("link", "set", "lo", "up");
      try (AddressEvents events = host.call(AddressEvents::withLinks)) {
        for (String change : List.of("add", "del")) {
          await().during(Duration.ofMillis(150)).until(() -> !events.poll());
          host.ip("address", change, address, "dev", "lo");
          await().atMost(Duration.ofSeconds(5)).until(events::poll);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.1", "2001:db8::1"})
  void theRenewalOfASpeakersAddressIsNoChangeButItsReturnIs(String ip) {
    Requirements.namespaces();
    var address = HostNetwork.ManagedAddress.onLoopback(InetAddress.ofLiteral(ip));
    try (NetworkNamespace host = NetworkNamespace.create()) {
      host.ip("link", "set", "lo", "up");
      try (AddressEvents events = host.call(AddressEvents::withLinks)) {
        for (int round = 0; round < 2; round++) {
          change(host, kernel -> kernel.add(address, 100));
          await().atMost(Duration.ofSeconds(5)).until(events::poll);
          change(host, kernel -> kernel.renew(address, 200));
          assertThat(events.await(Duration.ofMillis(150))).isFalse();
          change(host, kernel -> kernel.remove(address));
          await().atMost(Duration.ofSeconds(5)).until(events::poll);
        }
      }
    }
  }

  @Test
  void aWorkerIsWokenByANewLinkAndNotBefore() throws InterruptedException {
    Requirements.namespaces();
    var woken = new Semaphore(0);
    Duration interval = Duration.ofMillis(20);
    try (NetworkNamespace host = NetworkNamespace.create();
        HostChanges changes = host.call(() -> new HostChanges("test", interval, woken::release))) {
      assertThat(woken.tryAcquire(150, TimeUnit.MILLISECONDS)).isFalse();
      assertThat(changes.poll()).isFalse();
      host.ip("link", "add", "new", "type", "bridge");
      assertThat(woken.tryAcquire(5, TimeUnit.SECONDS)).isTrue();
      assertThat(changes.poll()).isTrue();
    }
  }

  private interface Change {
    void apply(HostNetwork kernel) throws IOException;
  }

  private static void change(NetworkNamespace host, Change change) {
    host.call(
        () -> {
          change.apply(new Netlink());
          return true;
        });
  }
}
