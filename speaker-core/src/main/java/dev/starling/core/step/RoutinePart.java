package dev.starling.core.step;

/**
 * A part that has frequent work which rarely concerns the others, such as a probe or a renewal. A
 * short step lets the part do that work alone. The deadline of any other part causes a full step.
 */
public interface RoutinePart extends Part {
  /**
   * Does the part's own work in a short step, after it has handled the event or when its deadline
   * has come. A full step must do the same work, because this method is not called for it.
   *
   * @return whether the step must go on as a full one, because a fact has changed that other parts
   *     read, or because the work that is due is not routine
   */
  boolean advance(long nowNanos, StepEffects out);
}
