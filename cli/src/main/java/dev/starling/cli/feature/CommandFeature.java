package dev.starling.cli.feature;

import dev.starling.cli.drain.FeatureDrain;
import dev.starling.cli.status.FeatureOutput;

/** What an optional feature adds to the commands. An implementation has no state. */
public interface CommandFeature {

  /** Returns what the feature adds to {@code status} and {@code simulate}. */
  default FeatureOutput output() {
    return FeatureOutput.NONE;
  }

  /** Returns what the feature adds to {@code drain} and {@code undrain}. */
  default FeatureDrain drain() {
    return FeatureDrain.NONE;
  }
}
