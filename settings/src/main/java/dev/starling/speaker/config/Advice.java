package dev.starling.speaker.config;

import org.jetbrains.annotations.ApiStatus.Internal;

/** What is wrong with a setting, and what would be right. Both are clauses. */
@Internal
public record Advice(String problem, String remedy) {
  @Override
  public String toString() {
    return problem + "; " + remedy;
  }
}
