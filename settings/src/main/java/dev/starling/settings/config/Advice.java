package dev.starling.settings.config;

/** What is wrong with a setting, and what would be right. Both are clauses. */
public record Advice(String problem, String remedy) {
  @Override
  public String toString() {
    return problem + "; " + remedy;
  }
}
