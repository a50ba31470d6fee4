package dev.starling.histories.script;

import dev.starling.histories.script.PairStep.Verb;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** Operations that the lab plays twice: without the {@code options}, and with them. */
public record PairScript(String name, int hostCount, List<Option> options, List<PairStep> steps) {
  /** The usual time for which a random script starts new operations. */
  public static final int SECONDS = 24;

  /** A setting that must never be worse than its absence. */
  public enum Option {
    BALANCE,
    CONNECTIONS
  }

  /** Copies the lists. */
  public PairScript {
    options = List.copyOf(options);
    steps = List.copyOf(steps);
  }

  /** Like {@link ScriptFile#select}, for the scripts in chaos-tests/histories/pairs. */
  public static List<PairScript> select(Path home, String choice) {
    return ScriptFile.paths(List.of(home.resolve("chaos-tests/histories/pairs")), choice).stream()
        .map(file -> parse(file, ScriptFile.text(file)))
        .toList();
  }

  /** Draws a script. At most one host is withdrawn at a time. */
  public static PairScript random(long seed, int seconds) {
    SplittableRandom random = new SplittableRandom(seed);
    int hostCount = random.nextInt(2, 4);
    List<Option> options =
        random.nextBoolean()
            ? List.of(Option.BALANCE)
            : List.of(Option.BALANCE, Option.CONNECTIONS);
    List<PairStep> steps = new ArrayList<>();
    List<Verb> verbs = List.of(Verb.values());
    long backAt = 0;
    long now = 0;
    while (now < seconds) {
      Verb verb = verbs.get(random.nextInt(verbs.size()));
      if (verb == Verb.WAIT
          || (verb.withdraws() && now < backAt)
          || (verb == Verb.BALANCE_OFF && now < seconds - 6)) {
        continue;
      }
      boolean all =
          verb == Verb.BALANCE_OFF
              || (!verb.withdraws() && verb != Verb.WEIGHT && random.nextBoolean());
      long amount =
          switch (verb) {
            case FLUSH, BALANCE_OFF, WAIT -> 0;
            case WEIGHT -> random.nextInt(2, 6);
            case GRACEFUL_STOP -> random.nextBoolean() ? 4_000 : 14_000;
            case POWER, DRAIN, NOTRACK, STARVE -> 1_000L * random.nextInt(3, 7);
          };
      if (verb.withdraws()) {
        backAt = now + amount / 1_000 + (verb == Verb.POWER ? 10 : 3);
      }
      int pause = random.nextInt(3, 5);
      steps.add(new PairStep(verb, all ? Step.ALL : "n" + (1 + random.nextInt(hostCount)), amount));
      steps.add(new PairStep(Verb.WAIT, Step.ALL, 1_000L * pause));
      now += pause;
    }
    return new PairScript("seed-" + seed, hostCount, options, steps);
  }

  static PairScript parse(Path file, String text) {
    int hostCount = 0;
    List<Option> options = List.of();
    List<PairStep> steps = new ArrayList<>();
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      Tokens words = new Tokens(file + ":" + number, line);
      if (words.isEmpty()) {
        continue;
      }
      if (hostCount == 0) {
        words.matching("hosts", "'hosts'");
        hostCount = (int) words.number(2, 4);
      } else if (options.isEmpty()) {
        words.matching("compare", "'compare', as in each script of a pair");
        options = words.list(() -> words.constant(Option.values()));
      } else {
        steps.add(PairStep.read(words, Setup.of(hostCount).hosts()));
      }
      words.requireEnd();
    }
    if (steps.isEmpty()) {
      throw new ScriptException(file + ":" + (number + 1) + ": the script has no operation");
    }
    return new PairScript(ScriptFile.nameOf(file), hostCount, options, steps);
  }

  /** The text of its file. */
  public String text() {
    return "hosts %s\ncompare %s\n\n%s\n"
        .formatted(
            hostCount,
            options.stream().map(Words::of).collect(Collectors.joining(" ")),
            steps.stream().map(PairStep::text).collect(Collectors.joining("\n")));
  }
}
