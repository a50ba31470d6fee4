package dev.starling.chaos.history.judge;

import dev.starling.histories.script.Words;

/**
 * Something that a client of a pair did not keep.
 *
 * @param number tells the clients of one kind apart
 * @param host the host that served it; empty if none did
 * @param detail the next host after a move, or else the error
 * @param from when the client began the attempt
 * @param to when it saw the result
 */
public record Loss(
    Client client, int number, Harm harm, String host, String detail, double from, double to) {
  /** A kind of client. */
  public enum Client {
    BUSY_CONNECTION,
    UDP_FLOW,
    STICKY_CLIENT,
    REUSED_PORT
  }

  /** What the client saw. */
  public enum Harm {
    /** An open connection was reset, or hung. */
    BROKEN,
    /** A new connection failed, or a flow got no replies. */
    UNSERVED,
    /** Another host replied. */
    MOVED
  }

  /** How long the client waited. */
  public double seconds() {
    return to - from;
  }

  /** What happened, without the number and the time. */
  public String text() {
    return Words.of(client)
        + switch (harm) {
          case BROKEN -> " broke on " + host + ": " + detail;
          case UNSERVED -> " was not served: " + detail;
          case MOVED -> " moved from " + host + " to " + detail;
        };
  }
}
