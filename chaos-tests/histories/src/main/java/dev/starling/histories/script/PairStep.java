package dev.starling.histories.script;

import java.util.ArrayList;
import java.util.List;

/**
 * One operation of a {@link PairScript}.
 *
 * @param target a host, or {@link Step#ALL}
 * @param amount a duration in milliseconds, a weight, or 0
 */
public record PairStep(Verb verb, String target, long amount) {
  /** What happens. See chaos-tests/histories/README.md. */
  public enum Verb {
    FLUSH,
    GRACEFUL_STOP,
    POWER,
    DRAIN,
    WEIGHT,
    NOTRACK,
    STARVE,
    BALANCE_OFF,
    WAIT;

    /** Whether its target takes no new flows meanwhile. */
    public boolean withdraws() {
      return this == GRACEFUL_STOP || this == POWER || this == DRAIN;
    }
  }

  static PairStep read(Tokens words, List<String> hosts) {
    Verb verb = words.constant(Verb.values());
    List<String> targets = new ArrayList<>(hosts);
    if (!verb.withdraws()) {
      targets.add(Step.ALL);
    }
    String target = verb == Verb.WAIT || verb == Verb.BALANCE_OFF ? Step.ALL : words.oneOf(targets);
    long amount =
        switch (verb) {
          case FLUSH, BALANCE_OFF -> 0;
          case WEIGHT -> words.number(1, 100);
          case WAIT -> words.millis();
          case GRACEFUL_STOP, POWER, DRAIN, NOTRACK, STARVE -> {
            words.matching("for", "'for'");
            yield words.millis();
          }
        };
    return new PairStep(verb, target, amount);
  }

  /** Whether the target is or includes {@code host}. */
  public boolean strikes(String host) {
    return target.equals(host) || target.equals(Step.ALL);
  }

  /** Its line in a script. */
  public String text() {
    String time = amount % 1_000 == 0 ? amount / 1_000 + "s" : amount + "ms";
    return Words.of(verb)
        + switch (verb) {
          case BALANCE_OFF -> "";
          case FLUSH -> " " + target;
          case WEIGHT -> " " + target + " " + amount;
          case WAIT -> " " + time;
          case GRACEFUL_STOP, POWER, DRAIN, NOTRACK, STARVE -> " " + target + " for " + time;
        };
  }
}
