package dev.starling.migrate.keepalived;

/**
 * Something that an instance tracks, as a check.
 *
 * @param entry the line in the instance or group that tracks it
 * @param weight keepalived's; 0 means that a failure is a fault
 * @param reverse whether its success is the bad state
 */
record Tracker(Directive entry, String name, Probe probe, int weight, boolean reverse) {
  /** What runs, and how often. Times are in milliseconds. */
  record Probe(Script script, long interval, long timeout, int rise, int fall) {}

  /** What it adds to the priority in its good state. */
  int bonus() {
    return (weight > 0) != reverse ? Math.abs(weight) : 0;
  }

  boolean isLink() {
    return !name.equals(entry.keyword());
  }

  Tracker unweighted() {
    return new Tracker(entry, name, probe, 0, reverse);
  }
}
