package dev.starling.frr.model;

/** The autonomous system that a peer must be in. */
public sealed interface RemoteAs {
  /** Returns the word that FRR and the status use. */
  String text();

  /** Whether the session is iBGP for a node in {@code localAs}. */
  boolean isInternalTo(long localAs);

  /** Exactly this AS. */
  record Fixed(long as) implements RemoteAs {
    public Fixed {
      NumberRanges.checkAs("the peer's AS", as);
    }

    @Override
    public String text() {
      return Long.toString(as);
    }

    @Override
    public boolean isInternalTo(long localAs) {
      return as == localAs;
    }
  }

  /** The node's own AS, or any other. */
  enum Dynamic implements RemoteAs {
    INTERNAL,
    EXTERNAL;

    @Override
    public String text() {
      return this == INTERNAL ? "internal" : "external";
    }

    @Override
    public boolean isInternalTo(long localAs) {
      return this == INTERNAL;
    }
  }
}
