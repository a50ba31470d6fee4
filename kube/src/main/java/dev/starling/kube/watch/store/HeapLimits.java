package dev.starling.kube.watch.store;

/**
 * Limits for caches and files that grow with the heap.
 *
 * <p>A fixed limit would either overflow the default heap of 64 MiB, or keep a large cluster's
 * objects out although the operator has given the speaker more. {@code HeapLimitsTest} checks that
 * the stores of a snapshot fit together.
 */
public final class HeapLimits {
  private static final int PARTS = 64;

  private HeapLimits() {}

  /** Returns {@code parts}/64 of the heap in bytes, so one part is 1 MiB at the default size. */
  public static long of64(int parts) {
    return Runtime.getRuntime().maxMemory() / PARTS * parts;
  }
}
