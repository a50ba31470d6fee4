package dev.starling.chaos.netns;

import java.util.ArrayList;
import java.util.List;

/**
 * Loops that take every core of this machine twice over until they are closed. Each is in a session
 * of its own, since the kernel shares the cores out between sessions, and all are in a namespace of
 * a lab, so that they end with it whatever happens.
 */
public final class BusyLoops implements AutoCloseable {
  private static final int PER_CORE = 2;

  private final List<Command> loops = new ArrayList<>();

  /** Starts them in {@code namespace}, with the same share of the cores as anybody else. */
  public BusyLoops(Namespace namespace) {
    this(namespace, 0);
  }

  /**
   * Starts them in {@code namespace}.
   *
   * @param nice of each session, where the kernel has one (autogroup, sched(7)), relative to the
   *     lab's {@link Priority}: the lower, the larger its share; -10 is nine times a speaker's
   */
  public BusyLoops(Namespace namespace, int nice) {
    String script =
        "echo " + Priority.ofSession(nice) + " >/proc/self/autogroup; while :; do :; done";
    List<String> words = new ArrayList<>(List.of("setsid"));
    words.addAll(namespace.command(List.of("sh", "-c", script)));
    for (int i = 0; i < count(); i++) {
      loops.add(Command.arm(words));
    }
  }

  /** How many there are at a time. */
  public static int count() {
    return PER_CORE * Runtime.getRuntime().availableProcessors();
  }

  @Override
  public void close() {
    loops.forEach(Command::close);
  }
}
