package dev.starling.settings.config;

/** The setting {@code kubernetes.deadNodes}. */
public enum DeadNodeMode {
  IGNORE,
  LOG,
  MARK
}
