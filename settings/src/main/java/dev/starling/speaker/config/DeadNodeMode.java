package dev.starling.speaker.config;

/** The setting {@code kubernetes.deadNodes}. */
public enum DeadNodeMode {
  IGNORE,
  LOG,
  MARK
}
