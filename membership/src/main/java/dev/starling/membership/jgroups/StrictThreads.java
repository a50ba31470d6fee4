package dev.starling.membership.jgroups;

import org.jgroups.util.LazyThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Makes JGroups' threads, and reports one that cannot start as an uncaught error. JGroups' timer
 * would only log the error, and never run the recurring task again.
 */
final class StrictThreads extends LazyThreadFactory {
  StrictThreads() {
    super("jgroups", /* createDaemons= */ false, /* use_numbering= */ true);
  }

  @Override
  protected Thread newThread(
      Runnable task, String name, @Nullable String address, @Nullable String cluster) {
    Thread thread =
        new Thread(task, getThreadName(name, address, cluster)) {
          @Override
          public void start() {
            try {
              super.start();
            } catch (OutOfMemoryError e) {
              getUncaughtExceptionHandler().uncaughtException(this, e);
              throw e;
            }
          }
        };
    thread.setDaemon(createDaemons);
    return thread;
  }
}
