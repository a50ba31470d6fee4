package dev.starling.settings.config.marks;

/** The setting {@code kubernetes.deadNodes}. */
public enum DeadNodeMode {
  IGNORE,
  LOG,
  MARK
}
