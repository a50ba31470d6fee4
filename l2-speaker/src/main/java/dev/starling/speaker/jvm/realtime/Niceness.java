package dev.starling.speaker.jvm.realtime;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a speaker that systemd has not started the nice value of the packaged unit. Without it, a
 * build with 40 jobs for each core leaves the speaker too little time to answer its clients.
 */
public final class Niceness {
  /** A thread then weighs as much as 28 ordinary ones. It equals {@code Nice=} in the unit. */
  static final int RAISED = -15;

  private static final Logger LOG = LoggerFactory.getLogger(Niceness.class);
  private static final int PRIO_PROCESS = 0;
  private static final int THIS_THREAD = 0;

  /** Counted from the field after the program's name; see proc_pid_stat(5). */
  private static final int NICE_FIELD = 16;

  private Niceness() {}

  /**
   * Raises all threads if the kernel permits it. Any nice value but 0 is the choice of whoever has
   * started the speaker, and stays.
   */
  public static void raise() {
    try {
      String stat = Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
      if (stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD].equals("0")) {
        raiseThreads();
      }
    } catch (IOException e) {
      LOG.debug("the nice value is unknown, and stays: {}", e.toString());
    }
  }

  /**
   * On Linux each thread has its own value, and a new thread takes that of its creator. A thread
   * may create another just before its turn, so the list is read until it has nothing new.
   */
  @SuppressWarnings("restricted") // the signature is libc's
  private static void raiseThreads() {
    Linker linker = Linker.nativeLinker();
    MethodHandle setPriority =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("setpriority"),
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
    if (!raise(setPriority, THIS_THREAD)) {
      LOG.debug("the nice value stays 0; {} needs the capability CAP_SYS_NICE", RAISED);
      return;
    }
    Set<String> seen = new HashSet<>();
    for (int before = -1; seen.size() > before; ) {
      before = seen.size();
      String[] threads = new File("/proc/self/task").list();
      for (String thread : threads == null ? new String[0] : threads) {
        if (seen.add(thread)) {
          // The call fails only for a thread that has ended.
          var _ = raise(setPriority, Integer.parseInt(thread));
        }
      }
    }
  }

  private static boolean raise(MethodHandle setPriority, int thread) {
    try {
      return (int) setPriority.invokeExact(PRIO_PROCESS, thread, RAISED) == 0;
    } catch (Throwable e) {
      throw new IllegalStateException("a call to libc throws nothing", e);
    }
  }
}
