package dev.starling.histories.search;

/** What a finding costs, from the least to the most. */
public enum Harm {
  /** Any other loss. It ends by itself. */
  MILD,
  /** An outage that does not end by itself. */
  NOT_HEALED,
  /** A speaker has crashed, or an exception has ended the simulation. */
  CRASH,
  /** Two hosts answer for a {@code unique} IP. */
  TWO_OWNERS,
  TWO_PRIMARIES;

  /** Whether one such finding fails a search. No script may expect it. */
  public boolean isSerious() {
    return this != MILD;
  }
}
