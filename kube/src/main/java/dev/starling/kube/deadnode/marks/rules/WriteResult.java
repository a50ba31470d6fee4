package dev.starling.kube.deadnode.marks.rules;

/** How an attempt to mark a Pod has ended. */
public enum WriteResult {
  MARKED("marked"),
  /** The log-only mode has skipped the write. */
  LOGGED("logged"),
  /** The Pod is gone, or another one has its name. */
  GONE("gone"),
  /** RBAC or an admission policy has refused the write. */
  REFUSED("refused"),
  /** The write may have happened or not. */
  FAILED("failed");

  private final String word;

  WriteResult(String word) {
    this.word = word;
  }

  /** Returns the stable name for metrics. */
  public String word() {
    return word;
  }
}
