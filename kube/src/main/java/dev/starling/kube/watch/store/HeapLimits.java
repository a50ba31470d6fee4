package dev.starling.kube.watch.store;

/** Limits that grow with the heap. */
public final class HeapLimits {
  private static final int PARTS = 64;

  private HeapLimits() {}

  /** Returns {@code parts}/64 of the heap in bytes, so one part is 1 MiB at the default size. */
  public static long of64(int parts) {
    return Runtime.getRuntime().maxMemory() / PARTS * parts;
  }
}
