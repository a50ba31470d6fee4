package dev.starling.chaos.hosts;

import dev.starling.chaos.netns.Patience;

/** The machines on which a {@link Guide} runs its commands. */
interface Machines {
  Shell on(String machine);

  /** Returns the ends of the logs, for the message of a failure. */
  String logs();

  /** Returns a guide's text with the changes that a reader would make for these machines. */
  default String adapt(String text) {
    return text;
  }

  /** Waits until a script succeeds and prints {@code expected}. */
  default void await(String machine, String script, String expected) {
    Patience.await(
        script + " on " + machine,
        GuideLab.LIMIT,
        () -> {
          Shell.Result result = on(machine).attempt(script);
          return result.code() == 0 && result.output().contains(expected);
        },
        () -> on(machine).attempt(script).output() + logs());
  }
}
