package dev.starling.histories.script;

/**
 * A known failure of a script.
 *
 * @param finding the rule of the lab's judge, or the first words of the simulation's message
 */
public record Expected(Place place, String finding, String cause) {
  /** Where the script fails. */
  public enum Place {
    /** The simulation of a plain IP. It must fail there, because that is deterministic. */
    SIMULATION,
    /** The same for the simulation of a service with a primary. */
    PRIMARY,
    /** It may also pass there, because the timing varies. */
    LAB
  }
}
