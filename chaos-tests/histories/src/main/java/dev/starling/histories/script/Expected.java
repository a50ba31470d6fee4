package dev.starling.histories.script;

/**
 * A known failure of a script.
 *
 * @param finding the rule of the lab's judge, or the first words of the simulation's message
 */
public record Expected(Place place, String finding, String cause) {
  /** Where the script fails. */
  public enum Place {
    /** It must fail there, because the simulation is deterministic. */
    SIMULATION,
    /** It may also pass there, because the timing varies. */
    LAB
  }
}
