package dev.starling.membership;

/**
 * Why this speaker and a peer are not in one group. It changes no decision.
 *
 * @param peer the name or address of the other host; empty if the problem is this host's alone
 * @param message one sentence that says what is wrong
 * @param remedy one sentence that says what the operator should do
 */
public record PeerProblem(Cause cause, String peer, String message, String remedy) {
  /** The speaker's catalogue of problems has an entry with each of these names. */
  public enum Cause {
    CANNOT_BIND,
    CLOCK_OFFSET,
    CLUSTER_MISMATCH,
    DATAGRAMS_ALTERED,
    DUPLICATE_NODE_NAME,
    KEY_MISMATCH,
    NODE_NAME_MISMATCH,
    OTHER_PROTOCOL,
    PEER_NOT_JOINED,
    PEER_SILENT,
    UDP_BLOCKED_INBOUND,
    UDP_BLOCKED_OUTBOUND,
    UNEXPECTED_SENDER;

    public PeerProblem about(String peer, String message, String remedy) {
      return new PeerProblem(this, peer, message, remedy);
    }
  }
}
