package dev.starling.speaker.apps.exec;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** The system calls that starting a program needs and Java lacks. */
final class ProcessCalls {
  private static final int O_CLOEXEC = 0x80000;
  private static final int PR_CAP_AMBIENT = 47;
  private static final long PR_CAP_AMBIENT_CLEAR_ALL = 4;

  private static final FunctionDescriptor OF_INT = FunctionDescriptor.of(JAVA_INT, JAVA_INT);
  private static final MethodHandle CLOSE = function("close", OF_INT);
  private static final MethodHandle PIPE =
      function("pipe2", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle PRCTL =
      function(
          "prctl",
          OF_INT.appendArgumentLayouts(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
          Linker.Option.firstVariadicArg(1));

  private ProcessCalls() {}

  /** Returns the read end and the write end of a new pipe. */
  static int[] pipe() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment ends = arena.allocate(JAVA_INT, 2);
      if (call(() -> (int) PIPE.invokeExact(ends, O_CLOEXEC)) != 0) {
        throw new IOException("too many open files");
      }
      return ends.toArray(JAVA_INT);
    }
  }

  static void close(int descriptor) {
    call(() -> (int) CLOSE.invokeExact(descriptor));
  }

  /** Keeps the calling thread's capabilities from passing to the programs that it starts. */
  static void clearAmbientCapabilities() {
    call(() -> (int) PRCTL.invokeExact(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0L, 0L, 0L));
  }

  @SuppressWarnings("restricted") // the signatures are libc's
  private static MethodHandle function(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
  }

  private static int call(Call call) {
    try {
      return call.invoke();
    } catch (Throwable e) {
      throw new IllegalStateException("a call to libc throws nothing", e);
    }
  }

  private interface Call {
    int invoke() throws Throwable;
  }
}
