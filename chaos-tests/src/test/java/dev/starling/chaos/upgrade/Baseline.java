package dev.starling.chaos.upgrade;

import java.util.Set;

/** A released commit with which every later build stays compatible. */
public enum Baseline {
  FIRST("ff1b15e"),
  SECOND("31c7adf5");

  private final String commit;

  Baseline(String commit) {
    this.commit = commit;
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
    };
  }
}
