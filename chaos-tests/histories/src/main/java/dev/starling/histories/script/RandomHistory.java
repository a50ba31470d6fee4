package dev.starling.histories.script;

import dev.starling.histories.script.Setup.Option;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;

/** Draws a history from a seed. A longer history begins with the steps of a shorter one. */
public final class RandomHistory {
  /** The usual time from the first fault to the start of the last. */
  public static final int SECONDS = 40;

  /** Every third seed from here on balances. Lower seeds are in tests and in the manual. */
  private static final int BALANCE_SEEDS_FROM = 1_000_000;

  private static final List<Integer> HOST_COUNTS = List.of(2, 2, 3, 3, 3, 4);
  private static final List<Double> PAUSES = List.of(0.1, 0.5, 2.0, 4.0, 7.0, 9.0);

  private final SplittableRandom random;

  private RandomHistory(long seed) {
    random = new SplittableRandom(seed);
  }

  /** A random seed from the range in which every setting occurs. */
  public static long freshSeed() {
    return ThreadLocalRandom.current().nextInt(BALANCE_SEEDS_FROM, 2 * BALANCE_SEEDS_FROM);
  }

  /** The history of {@code seed} whose pauses add up to at least {@code seconds}. */
  public static History of(long seed, int seconds) {
    RandomHistory draw = new RandomHistory(seed);
    Setup setup = draw.setup(seed >= BALANCE_SEEDS_FROM && seed % 3 == 0);
    String replay =
        "--histories 1 --seed " + seed + (seconds == SECONDS ? "" : " --seconds " + seconds);
    return new History("seed-" + seed, replay, setup, draw.steps(setup, seconds));
  }

  private Setup setup(boolean balanced) {
    int hostCount = pick(HOST_COUNTS);
    Set<Option> options = EnumSet.noneOf(Option.class);
    for (Option option : Option.values()) {
      if (option == Option.WEB_BALANCED ? balanced : random.nextDouble() < share(option)) {
        options.add(option);
      }
      if (option == Option.EVEN_SPREAD) {
        // A draw less would change every history.
        var _ = random.nextDouble();
      }
    }
    if (hostCount == 2) {
      // A pair has no majority after a failure.
      options.remove(Option.DB_UNIQUE);
    }
    List<String> order = new ArrayList<>(Setup.of(hostCount).hosts());
    Collections.shuffle(order, random);
    return new Setup(
        hostCount,
        options,
        random.nextBoolean() ? order : List.of(),
        pick(List.of("0s", "0s", "3s", Setup.NEVER)),
        pick(List.of("0s", "3s")));
  }

  private static double share(Option option) {
    return switch (option) {
      case NO_DAMPING, WEB_ON_HEALTHY -> 0.3;
      case EVEN_SPREAD, SHARED_CHECK, DB_UNIQUE, DB_EXCLUDES -> 0.5;
      case WEB_DRAINS, WEB_RESETS -> 0.7;
      case WEB_BALANCED -> throw new IllegalArgumentException("a draw would change every history");
    };
  }

  private List<Step> steps(Setup setup, int seconds) {
    List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
    if (!setup.has(Option.SHARED_CHECK)) {
      kinds.remove(Kind.SHARED);
    }
    List<Step> steps = new ArrayList<>();
    double total = 0;
    while (total < seconds) {
      Kind kind = pick(kinds);
      if (kind == Kind.KEYS) {
        // A second rotation would have to wait until no host lags.
        kinds.remove(kind);
      }
      String target = kind.strikesOneHost() ? pick(setup.hosts()) : Step.ALL;
      Step step = Step.overlapping(kind, target, kind.seconds(random.nextDouble()), pick(PAUSES));
      steps.add(step);
      total += step.pauseSeconds();
    }
    return steps;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
