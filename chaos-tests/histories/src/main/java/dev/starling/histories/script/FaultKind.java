package dev.starling.histories.script;

/** A fault that a script can name. */
public sealed interface FaultKind permits Kind, SimulatedKind {
  /** Its name in a script. */
  String word();

  /** Whether it strikes one host, and not all alike. */
  boolean strikesOneHost();
}
