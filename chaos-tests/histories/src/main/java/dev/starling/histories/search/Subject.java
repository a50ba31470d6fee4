package dev.starling.histories.search;

import dev.starling.histories.script.Script;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What a {@link Search} explores: a simulation, or the lab. */
public interface Subject {
  /**
   * A history that was played.
   *
   * @param script empty if no script can express the history
   * @param story its events, for a person
   */
  record Played(Optional<Script> script, List<Violation> found, String story) {}

  /** Draws and plays the history of a seed. Throws if that fails for a cause outside Starling. */
  Played draw(long seed);

  /** Plays a script, and returns its findings. */
  List<Violation> play(Script script);

  /** How many histories may run at once. */
  int jobs();

  /** A history that takes longer counts as a crash. */
  Duration limit();
}
