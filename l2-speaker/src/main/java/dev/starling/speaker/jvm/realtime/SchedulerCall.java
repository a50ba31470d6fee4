package dev.starling.speaker.jvm.realtime;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;

/** libc's calls that set the scheduling policy of a thread; see sched(7). */
public final class SchedulerCall implements RealTime.Scheduler {
  /** SCHED_RR of linux/sched.h. */
  private static final int ROUND_ROBIN = 2;

  /** SCHED_RESET_ON_FORK, a flag beside the policy. */
  private static final int RESET_ON_FORK = 0x4000_0000;

  private static final int THIS_THREAD = 0;
  private static final StructLayout STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO_OFFSET =
      STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

  private static final FunctionDescriptor OF_THREAD = FunctionDescriptor.of(JAVA_INT, JAVA_INT);
  private static final MethodHandle GET_POLICY = function("sched_getscheduler", OF_THREAD);
  private static final MethodHandle GET_PARAMETER =
      function("sched_getparam", OF_THREAD.appendArgumentLayouts(ADDRESS));
  private static final MethodHandle SET_POLICY =
      function(
          "sched_setscheduler",
          OF_THREAD.appendArgumentLayouts(JAVA_INT, ADDRESS),
          Linker.Option.captureCallState("errno"));

  /** The policy and the flag are set together, so two changes of one thread must not overlap. */
  private static final Object CHANGING = new Object();

  SchedulerCall() {}

  /**
   * Has the kernel give ordinary priority to each program and each thread that the calling thread
   * starts from now on. The caller keeps its own real-time priority or nice value. The call needs
   * no right, but cannot be undone without one.
   */
  public static void passOnNoPriority() {
    synchronized (CHANGING) {
      try (Arena arena = Arena.ofConfined()) {
        MemorySegment parameter = arena.allocate(JAVA_INT);
        int policy = (int) GET_POLICY.invokeExact(THIS_THREAD);
        if (policy >= 0 && (int) GET_PARAMETER.invokeExact(THIS_THREAD, parameter) == 0) {
          var _ = set(arena, THIS_THREAD, policy | RESET_ON_FORK, parameter);
        }
      } catch (Throwable e) {
        throw new IllegalStateException("a call to libc throws nothing", e);
      }
    }
  }

  /** Keeps what {@link #passOnNoPriority} has set for the thread. */
  @Override
  public int roundRobin(int thread, int priority) {
    synchronized (CHANGING) {
      try (Arena arena = Arena.ofConfined()) {
        int flag = Math.max(0, (int) GET_POLICY.invokeExact(thread)) & RESET_ON_FORK;
        // struct sched_param of sched.h has this one member.
        return set(arena, thread, ROUND_ROBIN | flag, arena.allocateFrom(JAVA_INT, priority));
      } catch (Throwable e) {
        throw new IllegalStateException("a call to libc throws nothing", e);
      }
    }
  }

  /** Returns 0, or errno. */
  private static int set(Arena arena, int thread, int policy, MemorySegment parameter)
      throws Throwable {
    MemorySegment state = arena.allocate(STATE);
    int result = (int) SET_POLICY.invokeExact(state, thread, policy, parameter);
    return result == 0 ? 0 : state.get(JAVA_INT, ERRNO_OFFSET);
  }

  @SuppressWarnings("restricted") // the signatures are libc's
  private static MethodHandle function(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
  }
}
