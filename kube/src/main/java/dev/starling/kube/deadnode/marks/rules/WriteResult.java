package dev.starling.kube.deadnode.marks.rules;

/**
 * How an attempt to mark a dead node's Pod as not ready has ended. {@link Marker} acts on it: it
 * follows a mark that was written, repeats one that failed, and reports a refusal as a problem,
 * since a retry would be refused too. The metrics count each result.
 */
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
