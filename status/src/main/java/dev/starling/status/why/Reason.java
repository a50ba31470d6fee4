package dev.starling.status.why;

/**
 * What a code of the status means.
 *
 * @param clause follows "because" or a list of nodes, so it fits one node as well as many
 * @param remedy a sentence; empty if nothing needs to be done
 */
public record Reason(Kind kind, String clause, String remedy) {

  /** Decides whether the remedy is offered. */
  public enum Kind {
    FAULT,
    /** Healthy clusters have such nodes, so an announced IP needs no remedy. */
    LAYOUT,
    /** The state is intended, or ends by itself. */
    HARMLESS,
    /** Only a newer release has the code. */
    UNKNOWN
  }

  public Reason(String clause, String remedy) {
    this(Kind.FAULT, clause, remedy);
  }

  static Reason layout(String clause, String remedy) {
    return new Reason(Kind.LAYOUT, clause, remedy);
  }

  public static Reason harmless(String clause) {
    return new Reason(Kind.HARMLESS, clause, "");
  }

  public static Reason unknown(String code) {
    return new Reason(
        Kind.UNKNOWN,
        "the reason is " + code,
        "Ask a speaker of the newest release about " + code + ".");
  }
}
