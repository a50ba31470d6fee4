package dev.starling.histories.script;

import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The settings of a script that only the simulation reads.
 *
 * @param timing the seed of the delays and addresses; it selects no setting and no fault
 */
public record Simulation(Set<Feature> features, OptionalLong timing) {
  /** For a script that has none of these settings. */
  public static final Simulation DEFAULT = new Simulation(Set.of(), OptionalLong.empty());

  /** A departure from the lab's settings. */
  public enum Feature {
    /**
     * The simulated service has the settings of both the database and the web service. Without this
     * a script runs twice, once for each.
     */
    ONE_SERVICE,
    /** Every healthy host announces a further IP by BGP. */
    BGP,
    NO_GRACEFUL_RESTART,
    /** A check of little weight fails on all hosts all the time. */
    FAILING_MINOR_CHECK,
    /** The service has {@code address: link}. */
    LINK_ADDRESS,
    /** A provider routes a further IP through its API. */
    PROVIDER,
    /** The top of the file has the section {@code connections}. */
    CONNECTIONS,
    /**
     * With {@link #ONE_SERVICE}: the service promotes, as the database does. That only says how a
     * history was found, since a stored script runs both ways.
     */
    PROMOTES
  }

  /** Copies the set. */
  public Simulation {
    features = Set.copyOf(features);
  }

  /** Returns these settings with the feature on if it is off, and off if it is on. */
  public Simulation toggled(Feature feature) {
    Set<Feature> next = new HashSet<>(features);
    if (!next.remove(feature)) {
      next.add(feature);
    }
    return new Simulation(next, timing);
  }

  /** Whether the feature is on. */
  public boolean has(Feature feature) {
    return features.contains(feature);
  }
}
