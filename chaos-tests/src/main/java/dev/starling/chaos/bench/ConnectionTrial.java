package dev.starling.chaos.bench;

import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.StreamClient;
import java.time.Duration;
import java.util.List;

/** What a move of the IP does to open TCP connections. The trials share a bed, in this order. */
enum ConnectionTrial {
  MOVE("move", "the IP leaves a live node and fails back: TCP connections reset"),
  SILENCE("silence", "owner's port passes nothing for 0.5 s: TCP connections reset"),
  POWER_CUT("powerCut", "power cut: waiting clients that notice within 3 s");

  /** The line that chaos-tests/bench/starling.sh adds to a speaker's settings. */
  static final String SETTING = "connections: {drain: 5m, reset: true}";

  private static final int CONNECTIONS = 50;
  private static final int SILENCE_MILLIS = 500;
  private static final Duration NOTICE = Duration.ofSeconds(3);

  /** Each connection sends ten times while another node has the IP. */
  private static final int AWAY_MILLIS = 10 * StreamClient.ONE_WAY.intervalMillis();

  /** Starling's successor knows the connections that are older than 5 s. */
  private static final int AGE_MILLIS = 6_000;

  /** How many of the connections the trial's title applies to. */
  record Count(String product, String trial, int count, int connections) {}

  final String word;
  final String title;

  ConnectionTrial(String word, String title) {
    this.word = word;
    this.title = title;
  }

  Count run(Bed bed, String product) {
    return switch (this) {
      case MOVE -> new Count(product, word, move(bed), 2 * CONNECTIONS);
      case SILENCE -> new Count(product, word, silence(bed), CONNECTIONS);
      case POWER_CUT -> new Count(product, word, powerCut(bed), CONNECTIONS);
    };
  }

  private static int move(Bed bed) {
    String owner = bed.plan().firstOwner();
    String heir = bed.plan().nextOwner();
    try (StreamClient before = open(bed, owner, CONNECTIONS)) {
      List<Long> processIds = bed.installation().processIds(owner);
      long since = bed.installation().signalMain(owner, Posix.SIGTERM);
      Patience.await(
          "an announcement of " + heir,
          bed.steadyLimit(),
          () -> bed.since(since).firstFrame(heir::equals).isPresent(),
          () -> "none");
      bed.installation().awaitEnd(owner, processIds);
      Patience.pause(AWAY_MILLIS);
      try (StreamClient between = open(bed, heir, CONNECTIONS)) {
        bed.installation().start(owner);
        Steady.await(bed);
        Patience.pause(AWAY_MILLIS);
        return before.broken() + between.broken();
      }
    }
  }

  private static int silence(Bed bed) {
    String owner = bed.plan().firstOwner();
    try (StreamClient open = open(bed, owner, CONNECTIONS)) {
      // The drain of the trial before must not help.
      Patience.pause(AGE_MILLIS);
      bed.network().silence(owner, () -> Patience.pause(SILENCE_MILLIS));
      Steady.await(bed);
      return open.broken();
    }
  }

  private static int powerCut(Bed bed) {
    String owner = bed.plan().firstOwner();
    try (StreamClient waiting = open(bed, owner, 0);
        Blow blow = new Blow(bed, BenchFault.POWEROFF, owner)) {
      Patience.pause(AGE_MILLIS);
      long since = blow.strike();
      Patience.pause(NOTICE.minusNanos(System.nanoTime() - since).toMillis());
      return waiting.woken();
    }
  }

  private static StreamClient open(Bed bed, String node, int busy) {
    return StreamClient.oneWay(
        bed.network().client(),
        List.of(bed.network().node(node)),
        bed.plan().ipv4(),
        CONNECTIONS,
        busy);
  }
}
