package dev.starling.status.node;

/** The names of Starling's own headers in a speaker's HTTP responses. */
public final class HttpHeaders {
  /** The speaker is waiting for its first key. The value is the code of the problem. */
  public static final String WAITING = "Starling-Waiting";

  private HttpHeaders() {}
}
