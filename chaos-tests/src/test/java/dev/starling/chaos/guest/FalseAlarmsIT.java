package dev.starling.chaos.guest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.measure.KernelCounts;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.observe.ProbeWaits;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Short timers against an owner in a guest kernel, behind delay, jitter and loss. A veth pair would
 * answer each probe within the sender's system call, and so hide every false alarm.
 *
 * <p>It prints the probes' waits and the wrong claims. {@code -Dtimers=INTERVAL/TIMEOUT} tries
 * other timers, in milliseconds.
 */
@Tag("long")
@Tag("links")
@Tag("alone")
class FalseAlarmsIT extends GuestCase {
  private static final String[] TIMERS = System.getProperty("timers", "2/4").split("/", -1);
  private static final int WATCH_MILLIS = 15_000;
  private static final String BOND_MAC = "02:77:00:00:01:01";

  /** For each direction. */
  private static final List<String> NETWORKS =
      List.of("delay 0ms", "delay 1ms 500us", "loss 1%", "delay 1ms 500us loss 1%");

  @Override
  String detection() {
    return "{interval: %sms, timeout: %sms, stallGrace: 8s}".formatted(TIMERS[0], TIMERS[1]);
  }

  @Test
  void onlyAnOwnerThatIsOutOfReachForTheTimeoutLosesItsIpsAndItGetsThemBack() {
    rack.bond("active-backup");
    serveOn("bond0");
    for (String netem : NETWORKS) {
      guest.sh("tc qdisc replace dev bond0 root netem " + netem);
      rack.onSwitch(
          "for i in 0 1; do tc qdisc replace dev cable\\$i root netem " + netem + "; done");
      try (var probes = new ProbeWaits(network.node(PEER), BOND_MAC)) {
        int before = events(PEER, "given-back").size();
        awaitFastProbes();
        Patience.pause(WATCH_MILLIS);
        awaitServedBy(GUEST, ALL);
        int wrong = events(PEER, "given-back").size() - before;
        Distribution waits = probes.millis();
        System.out.printf(
            "%s: %d probes wait %.1f ms, 99th percentile %.1f, worst %.1f; %d wrong claims%n",
            netem, waits.count(), waits.median(), waits.percentile(99), waits.most(), wrong);
        assertThat(waits.count()).as("answered probes").isPositive();
        if (wrong > 0) {
          assertThat(waits.most()).as(netem).isGreaterThan(Double.parseDouble(TIMERS[1]));
        }
      }
    }
  }

  /** A wrong claim pauses the probes for a while. */
  private void awaitFastProbes() {
    long expected = 500 / Long.parseLong(TIMERS[0]);
    await(
        "the peer probes the guest",
        () -> {
          long before = framesOfPeer();
          Patience.pause(1_000);
          return framesOfPeer() - before > expected;
        });
  }

  private long framesOfPeer() {
    return KernelCounts.traffic(network.switchNamespace(), List.of(PEER)).getFirst().sent();
  }
}
