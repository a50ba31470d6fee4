package dev.starling.speaker.report.why;

/**
 * What a code of the status means.
 *
 * @param clause follows "because" or a list of nodes, so it fits one node as well as many
 * @param remedy a sentence
 */
record Reason(String clause, String remedy) {
  /** The remedy for a state that is intended, or that ends by itself. */
  static final String NOTHING = "Nothing needs to be done.";

  /** Explains a code that only a newer release has. */
  static Reason unknown(String code) {
    return new Reason(
        "the reason is " + code, "Ask a speaker of the newest release about " + code + ".");
  }
}
