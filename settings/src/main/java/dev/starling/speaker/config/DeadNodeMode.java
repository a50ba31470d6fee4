package dev.starling.speaker.config;

import org.jetbrains.annotations.ApiStatus.Internal;

/** The setting {@code kubernetes.deadNodes}. */
@Internal
public enum DeadNodeMode {
  IGNORE,
  LOG,
  MARK
}
