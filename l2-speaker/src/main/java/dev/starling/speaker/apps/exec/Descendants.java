package dev.starling.speaker.apps.exec;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * Finds and kills the processes of one run. An orphan has left the process tree, so each run also
 * carries a unique variable in its environment, which its descendants inherit.
 */
final class Descendants {
  private static final String VARIABLE = "STARLING_RUN";
  private static final String SPEAKER = ProcessHandle.current().pid() + "-" + System.nanoTime();
  private static final AtomicLong RUNS = new AtomicLong();
  private static final int READ_MAX = 131_072;
  private static final int PASSES_MAX = 5;

  /** Up to this many process ids are tried one by one, which is cheaper than listing /proc. */
  private static final int TRIED_MAX = 64;

  private final String id = SPEAKER + "-" + RUNS.incrementAndGet();
  private final List<ProcessHandle> killed = new ArrayList<>();

  void mark(Map<String, String> environment) {
    environment.put(VARIABLE, id);
  }

  /** Kills a running program and everything that it has started. */
  void killAll(Process process) {
    List<ProcessHandle> tree = process.descendants().toList();
    process.destroyForcibly();
    tree.forEach(ProcessHandle::destroyForcibly);
    killed.add(process.toHandle());
    killed.addAll(tree);
    killMarked(process.pid(), /* daemonsToo= */ true);
  }

  /** Returns the program and its children, if {@link #killAll} has run. */
  List<ProcessHandle> killedAtTimeout() {
    return killed;
  }

  /** A zombie does not run. Without an init process nothing may ever collect it. */
  static boolean runs(ProcessHandle process) {
    return process.isAlive() && !read(process.pid() + "/status").contains("\nState:\tZ");
  }

  /** Kills what an ended program has left behind, except daemons, which have their own session. */
  void killLeftovers(Process process) {
    killMarked(process.pid(), /* daemonsToo= */ false);
  }

  /** Repeats the search, because a process may fork between the search and the signal. */
  private void killMarked(long first, boolean daemonsToo) {
    for (int pass = 0; pass < PASSES_MAX; pass++) {
      long[] found =
          startedAfter(first)
              .filter(pid -> read(pid + "/environ").contains(VARIABLE + "=" + id + "\0"))
              .filter(pid -> daemonsToo || session(Long.toString(pid)).equals(session("self")))
              .toArray();
      if (found.length == 0) {
        return;
      }
      for (long pid : found) {
        ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
      }
    }
  }

  private static LongStream startedAfter(long first) {
    String text = read("loadavg").strip();
    String digits = text.substring(text.lastIndexOf(' ') + 1);
    long last = digits.matches("\\d{1,10}") ? Long.parseLong(digits) : 0;
    if (last >= first && last - first <= TRIED_MAX) {
      return LongStream.rangeClosed(first + 1, last);
    }
    // Process ids wrap around.
    return ProcessHandle.allProcesses()
        .mapToLong(ProcessHandle::pid)
        .filter(pid -> last >= first ? pid > first : pid > first || pid <= last || last == 0);
  }

  private static String session(String process) {
    String stat = read(process + "/stat");
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", 5);
    return fields.length < 5 ? "" : fields[3];
  }

  /** Returns nothing for a process that has ended or belongs to another user. */
  private static String read(String name) {
    try (InputStream in = new FileInputStream("/proc/" + name)) {
      return new String(in.readNBytes(READ_MAX), StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      return "";
    }
  }
}
