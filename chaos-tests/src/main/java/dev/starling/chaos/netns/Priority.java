package dev.starling.chaos.netns;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The CPU priority of a whole lab: this JVM and every program that it starts. A raised lab is
 * scheduled much as on an idle machine, because its parts keep their shares relative to one another
 * and all other processes get less. Only tests raise it; measurements run at ordinary priority.
 *
 * <p>Linux divides the CPU between sessions if autogroups are in effect, and between threads if
 * they are not (sched(7)). Both nice values are therefore set.
 */
public final class Priority {
  /** Nine times the ordinary share; leaves room for {@link BusyLoops} with nine times more. */
  private static final int RAISED = -10;

  private static final int HIGHEST = -20;
  private static final Path AUTOGROUP = Path.of("/proc/self/autogroup");

  private static boolean raised;

  private static boolean ownSession;
  private static int sessionNice;

  private Priority() {}

  /** Raises this JVM and the programs that it starts from now on; false without CAP_SYS_NICE. */
  public static synchronized boolean raise() {
    if (raised) {
      return true;
    }

    if (!Posix.renice(0, RAISED)) {
      return false;
    }
    raised = true;
    reniceThreads(RAISED);
    // The inherited session also holds the user's shell and its other jobs.
    ownSession = Posix.newSession();
    reniceSession(RAISED);
    return true;
  }

  /** Returns the CPU weight of the lab's sessions, as a multiple of an ordinary one's. */
  public static synchronized int weight() {
    return raised ? 9 : 1;
  }

  /** Words that run a program in a new session with the lab's share; the process id is kept. */
  public static synchronized List<String> newSession() {
    if (sessionNice == 0) {
      return List.of("setsid");
    }
    String script = "echo " + sessionNice + " >" + AUTOGROUP + "; exec \"$@\"";
    return List.of("setsid", "sh", "-c", script, "sh");
  }

  /** The nice value of a session that is {@code offset} away from the lab's sessions. */
  static synchronized int ofSession(int offset) {
    return Math.max(HIGHEST, sessionNice + offset);
  }

  /** The nice value of a thread that is {@code offset} away from the lab's threads. */
  static synchronized int ofThread(int offset) {
    return Math.max(HIGHEST, (raised ? RAISED : 0) + offset);
  }

  private static void reniceThreads(int nice) {
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      // A thread that has ended meanwhile is refused, which is harmless.
      threads.forEach(each -> Posix.renice(Integer.parseInt(each.getFileName().toString()), nice));
    } catch (IOException e) {
      throw new LabException("cannot list the threads of this JVM", e);
    }
  }

  private static void reniceSession(int nice) {
    if (!ownSession || !Files.exists(AUTOGROUP)) {
      return;
    }
    try {
      Files.writeString(AUTOGROUP, Integer.toString(nice));
      sessionNice = nice;
    } catch (IOException e) {
      throw new LabException("cannot write " + AUTOGROUP, e);
    }
  }
}
