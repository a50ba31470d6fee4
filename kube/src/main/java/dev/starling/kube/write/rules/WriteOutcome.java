package dev.starling.kube.write.rules;

/**
 * The result of one attempt to write to the API server. {@code WriteExchange} derives it from the
 * HTTP reply. The cases differ in what the rules do next: nothing, delay all writes, delay one kind
 * of write, or repeat or drop this one.
 */
public sealed interface WriteOutcome {
  /**
   * The API server has the object, from this attempt or an earlier one.
   *
   * @param uid the object's UID
   * @param resourceVersion the object's version after the write
   */
  record Written(String uid, String resourceVersion) implements WriteOutcome {}

  /** The object was deleted, or did not exist. */
  record Deleted() implements WriteOutcome {}

  /** The request got no answer, a server error, 401 or 408. All writes are delayed. */
  record Unreachable(String why) implements WriteOutcome {}

  /**
   * The API server limits the request rate. All writes are delayed.
   *
   * @param retryAfterMillis the delay from its {@code Retry-After} header, or 0
   */
  record Throttled(long retryAfterMillis, String why) implements WriteOutcome {}

  /**
   * The speaker lacks a permission. Writes of this kind are delayed, by up to five minutes.
   *
   * @param rule the permission that the role lacks
   */
  record Forbidden(String rule) implements WriteOutcome {}

  /** The API server does not serve the resource. Writes of this kind are delayed. */
  record NotServed(String why) implements WriteOutcome {}

  /** The object changed or was deleted concurrently. */
  record Conflicted(String why) implements WriteOutcome {}

  /** The API server rejected the write, and would reject an immediate retry too. */
  record Refused(String why) implements WriteOutcome {}

  /** Returns the label value for metrics. */
  default String text() {
    return switch (this) {
      case Written _ -> "written";
      case Deleted _ -> "deleted";
      case Unreachable _ -> "unreachable";
      case Throttled _ -> "throttled";
      case Forbidden _ -> "forbidden";
      case NotServed _ -> "not-served";
      case Conflicted _ -> "conflict";
      case Refused _ -> "refused";
    };
  }
}
