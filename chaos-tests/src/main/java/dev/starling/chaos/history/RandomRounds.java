package dev.starling.chaos.history;

import dev.starling.chaos.netns.Plan;
import dev.starling.histories.script.History;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Draws the rounds of a soak from a seed. Each is a history of one or two faults. */
final class RandomRounds {
  /** The faults of a soak. Their order decides which rounds a seed gives. */
  static final List<Kind> KINDS =
      List.of(
          Kind.CRASH,
          Kind.POWER,
          Kind.STOP,
          Kind.STALL,
          Kind.CABLE,
          Kind.LINK,
          Kind.MUTE,
          Kind.DEAF,
          Kind.DRAIN,
          Kind.RELOADS,
          Kind.PART,
          Kind.SPLIT,
          Kind.LOSS,
          Kind.DUPLICATES,
          Kind.KEYS);

  private static final Set<Kind> OF_ALL = Set.of(Kind.LOSS, Kind.DUPLICATES, Kind.KEYS);
  private static final int AT_ONCE_PERCENT = 30;
  private static final int OWNER_PERCENT = 50;

  private record Drawn(Kind kind, List<String> hosts, int millis) {
    Step step(int pauseMillis) {
      return new Step(kind, String.join("+", hosts), millis / 1e3, true, pauseMillis / 1e3);
    }

    boolean mayOverlap(Drawn other) {
      boolean ofAll = OF_ALL.contains(kind) || OF_ALL.contains(other.kind);
      return kind != other.kind && (ofAll || Collections.disjoint(hosts, other.hosts));
    }
  }

  private final long seed;
  private final Plan plan;
  private final Random random;
  private final List<Kind> deck = new ArrayList<>();

  RandomRounds(long seed, int nodes) {
    this.seed = seed;
    this.plan = Plan.of(nodes);
    this.random = new Random(seed);
  }

  History next() {
    List<Step> steps = new ArrayList<>();
    Drawn last = draw();
    if (random.nextInt(100) < AT_ONCE_PERCENT) {
      int afterMillis = random.nextInt(1_000);
      Drawn second = draw();
      if (last.mayOverlap(second)) {
        steps.add(last.step(afterMillis));
        last = second;
      }
    }
    steps.add(last.step(between(500, 2_500)));
    int nodes = plan.nodes().size();
    Setup setup = new Setup(nodes, Set.of(Setup.Option.NO_DAMPING), List.of(), "0s", "0s");
    return new History("seed-" + seed, "--nodes " + nodes + " --seed " + seed, setup, steps);
  }

  private Drawn draw() {
    if (deck.isEmpty()) {
      deck.addAll(KINDS);
      Collections.shuffle(deck, random);
    }
    Kind kind = deck.removeLast();
    List<String> hosts = new ArrayList<>(plan.nodes());
    if (kind == Kind.CRASH || kind == Kind.POWER || kind == Kind.STOP) {
      // Two speakers live through the whole soak, so that a leak shows.
      hosts.removeAll(List.of(plan.nextOwner(), Plan.order(hosts, plan.ipv4()).getLast()));
    }
    Collections.shuffle(hosts, random);
    if (random.nextInt(100) < OWNER_PERCENT) {
      hosts.remove(plan.firstOwner());
      hosts.addFirst(plan.firstOwner());
    }
    int count =
        switch (kind) {
          case PART -> 2;
          case SPLIT -> between(1, hosts.size() - 1);
          default -> OF_ALL.contains(kind) ? hosts.size() : 1;
        };
    int millis = kind == Kind.STOP || kind == Kind.RELOADS ? 0 : between(300, 5_000);
    return new Drawn(kind, hosts.subList(0, count), millis);
  }

  private int between(int least, int most) {
    return least + random.nextInt(most - least + 1);
  }
}
