package dev.starling.chaos.upgrade;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A released commit with which every later build stays compatible. */
public enum Baseline {
  FIRST("ff1b15e"),
  SECOND("31c7adf5"),
  THIRD("e5bce61e"),
  FOURTH("89306565"),
  FIFTH("feb4e099"),
  SIXTH("d42ecceb");

  /** The baseline from which every CI run upgrades; tests of the others are tagged long. */
  public static final Baseline NEWEST = SIXTH;

  private final String commit;

  Baseline(String commit) {
    this.commit = commit;
  }

  /** The abbreviated hash of its commit. */
  public String commit() {
    return commit;
  }

  /** Returns its speaker, which is built on first use. */
  public Build build() {
    return Build.released(commit);
  }

  /** The protocol features that it supports, by their names in the status. */
  Set<String> capabilities() {
    return switch (this) {
      case FIRST -> Set.of();
      case SECOND ->
          Set.of(
              "extension-fields",
              "link-checks",
              "service-lists",
              "placement",
              "reports",
              "restart-grace",
              "quorum-lease");
      case THIRD -> with(SECOND, "stale-plans", "stall-grace", "check-weights", "even-spread");
      case FOURTH -> with(THIRD, "firewall-grace", "health-challenges", "balance");
      case FIFTH, SIXTH -> with(FOURTH, "balance-sessions", "service-probes");
    };
  }

  private static Set<String> with(Baseline earlier, String... added) {
    Set<String> all = new TreeSet<>(earlier.capabilities());
    all.addAll(List.of(added));
    return all;
  }
}
