package dev.starling.core.ownership;

import dev.starling.core.step.Part;

/**
 * The way by which an optional feature delays claims: a part that adds a rule to {@link
 * ClaimRules}.
 */
public interface ClaimRuleSource extends Part {
  /** Returns the rule of this step. The election runs again if it differs from the last one. */
  ClaimRule claimRule();
}
