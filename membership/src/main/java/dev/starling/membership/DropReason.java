package dev.starling.membership;

/** Why a datagram to the cluster port was dropped. */
public enum DropReason {
  /** From an address that is neither expected nor a member's. */
  UNEXPECTED_SOURCE,
  /** From the address of an expected host, by a speaker that gives its node another name. */
  OTHER_NAME,
  /** Too short to be a frame. */
  TOO_SHORT,
  /** Longer than any frame that a speaker sends. */
  TOO_LONG,
  /** Not a version that this speaker knows. */
  BAD_VERSION,
  /** Sent by this process. */
  OWN,
  /** Sealed with a key that this speaker does not have. */
  UNKNOWN_KEY,
  /** From a session that has not been proven fresh. */
  STALE,
  /** Too many new sessions within a second, or at once. */
  TOO_MANY_SESSIONS,
  /** Altered in transit, forged, or from another cluster. */
  BAD_TAG,
  /** A duplicate, or older than the replay window. */
  REPLAY;

  /** Returns words that complete "5 datagrams", for the log and the status. */
  public String describe() {
    return switch (this) {
      case UNEXPECTED_SOURCE -> "from an address that is no peer's";
      case OTHER_NAME -> "under a wrong node name";
      case TOO_SHORT -> "too short";
      case TOO_LONG -> "too long";
      case BAD_VERSION -> "of another protocol";
      case OWN -> "sent by this speaker itself";
      case UNKNOWN_KEY -> "with an unknown key or cluster name";
      case STALE -> "from a speaker that has not proven them fresh";
      case TOO_MANY_SESSIONS -> "over the limit of new sessions";
      case BAD_TAG -> "altered or forged";
      case REPLAY -> "repeated or too late";
    };
  }
}
