package dev.starling.chaos;

import dev.starling.chaos.netns.CpuQuota;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.observe.StreamClient;
import dev.starling.chaos.observe.WireFrame;
import dev.starling.chaos.show.Screen;
import java.util.concurrent.ThreadLocalRandom;

/** Makes the owner's speaker late while its host serves on, and counts what that costs a client. */
final class LateOwner {
  /** Open TCP connections to each service IP. */
  static final int CONNECTIONS = 25;

  private static final int SHORTEST_MILLIS = 100;
  private static final int LONGEST_MILLIS = 2_000;
  private static final int STALLS_PER_LINE = 10;
  private static final int QUOTA_PERCENT = 10;
  private static final int MINUTE_MILLIS = 60_000;

  private final Lab lab;
  private final Screen screen;
  private final Speaker speaker;
  private long countedNanos = System.nanoTime();
  private int moves;
  private int broken;
  private int opened;

  LateOwner(Lab lab, Screen screen) {
    this.lab = lab;
    this.screen = screen;
    this.speaker = lab.speaker(lab.plan().firstOwner());
  }

  /** Stops the speaker {@code count} times, and returns whether that did no harm. */
  boolean stall(int count) {
    screen.say(screen.bold("%nThe owner's speaker stalls for 0.1 to 2 s at a time.".formatted()));
    for (int stall = 1; stall <= count; stall++) {
      int millis = ThreadLocalRandom.current().nextInt(SHORTEST_MILLIS, LONGEST_MILLIS + 1);
      int before = moves + broken;
      observe(
          () -> {
            speaker.signal(Posix.SIGSTOP);
            Patience.pause(millis);
            speaker.signal(Posix.SIGCONT);
          });
      if (moves + broken > before || stall % STALLS_PER_LINE == 0) {
        screen.say("  %3s stalls, the last of %4s ms: %s".formatted(stall, millis, counts()));
      }
    }
    return conclude(count + " stalls");
  }

  /** Limits the speaker's CPU time for some minutes, and returns whether that did no harm. */
  boolean throttle(int minutes) {
    screen.say(screen.bold("%nThe owner's speaker has a tenth of a core.".formatted()));
    try (CpuQuota quota = new CpuQuota(speaker.processId(), QUOTA_PERCENT)) {
      for (int minute = 1; minute <= minutes; minute++) {
        observe(() -> Patience.pause(MINUTE_MILLIS));
        screen.say(
            "  %3s min, throttled %s times: %s"
                .formatted(minute, quota.throttledPeriods(), counts()));
      }
    }
    return conclude(minutes + " min under the quota");
  }

  private void observe(Runnable lateness) {
    try (StreamClient ipv4 = lab.openConnections(lab.plan().ipv4(), CONNECTIONS);
        StreamClient ipv6 = lab.openConnections(lab.plan().ipv6(), CONNECTIONS)) {
      lateness.run();
      Steadiness.await(lab);
      opened += 2 * CONNECTIONS;
      broken += ipv4.broken() + ipv6.broken();
    }
    long now = System.nanoTime();
    moves += lab.plan().serviceIps().stream().mapToInt(this::departures).sum();
    countedNanos = now;
  }

  /** How often the client's cable has told of another host for {@code ip} since the last count. */
  private int departures(String ip) {
    int departures = 0;
    boolean away = false;
    for (WireFrame frame : lab.capture().since(countedNanos)) {
      if (frame.ip().equals(ip)) {
        boolean foreign = !frame.mac().equals(Plan.macOf(speaker.node()));
        departures += foreign && !away ? 1 : 0;
        away = foreign;
      }
    }
    return departures;
  }

  private String counts() {
    return "%s moves of an IP, %s of %s open TCP connections broken"
        .formatted(moves, broken, opened);
  }

  private boolean conclude(String what) {
    boolean harmless = moves + broken == 0;
    String text = "%s: %s.".formatted(what, counts());
    screen.say(harmless ? screen.good(text) : screen.bad(text));
    return harmless;
  }
}
