package dev.starling.histories.script;

/** When a fault of a history begins. */
public enum Pace {
  /** When its target has no other fault, and at most one other fault is under way. */
  QUEUED,
  /** At once, beside any number of others. */
  EXACT
}
