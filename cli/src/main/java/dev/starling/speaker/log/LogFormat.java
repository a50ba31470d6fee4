package dev.starling.speaker.log;

import org.jspecify.annotations.NullMarked;

/** How a line of the log looks. */
@NullMarked
public enum LogFormat {
  /** For people: time, level, message. */
  TEXT,
  /** For machines: one JSON object a line; see the package's description. */
  JSON
}
