package dev.starling.speaker.jvm.realtime;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import java.io.File;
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
  private static final int RAISED = -15;

  private static final Logger LOG = LoggerFactory.getLogger(Niceness.class);
  private static final int PRIO_PROCESS = 0;
  private static final int THIS_THREAD = 0;

  /** Every speaker loads JNA, but only one with programs to run loads the JDK's linker. */
  private static final class Libc {
    static {
      Native.register(Libc.class, Platform.C_LIBRARY_NAME);
    }

    static native int getpriority(int which, int who);

    static native int setpriority(int which, int who, int nice);
  }

  private Niceness() {}

  /**
   * Raises all threads in the background, if the kernel permits it. Any nice value but 0 is the
   * choice of whoever has started the speaker, and stays.
   */
  public static void raise() {
    Thread.ofPlatform().daemon().name("nice").start(Niceness::raiseIfOrdinary);
  }

  private static void raiseIfOrdinary() {
    try {
      if (Libc.getpriority(PRIO_PROCESS, THIS_THREAD) != 0) {
        return;
      }
      if (Libc.setpriority(PRIO_PROCESS, THIS_THREAD, RAISED) == 0) {
        raiseThreads();
      } else {
        LOG.debug("the nice value stays 0; {} needs the capability CAP_SYS_NICE", RAISED);
      }
    } catch (LinkageError e) {
      LOG.debug("the nice value stays as it is", e);
    }
  }

  /**
   * On Linux each thread has its own value, and a new thread takes that of its creator. A thread
   * may create another just before its turn, so the list is read until it has nothing new.
   */
  private static void raiseThreads() {
    Set<String> seen = new HashSet<>();
    for (int before = -1; seen.size() > before; ) {
      before = seen.size();
      String[] threads = new File("/proc/self/task").list();
      for (String thread : threads == null ? new String[0] : threads) {
        if (seen.add(thread)) {
          // The call fails only for a thread that has ended.
          var _ = Libc.setpriority(PRIO_PROCESS, Integer.parseInt(thread), RAISED);
        }
      }
    }
  }
}
