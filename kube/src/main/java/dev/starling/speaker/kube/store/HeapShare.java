package dev.starling.speaker.kube.store;

/** Limits that grow with the heap. */
public final class HeapShare {
  private static final int PARTS = 64;

  private HeapShare() {}

  /** So many MiB in a heap of 64 MiB, the default; in another one in proportion. */
  public static long of64(int parts) {
    return Runtime.getRuntime().maxMemory() / PARTS * parts;
  }
}
