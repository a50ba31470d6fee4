package dev.starling.status.node;

/**
 * What a tool needs to know about the first fault for which a speaker has refused changed settings.
 *
 * @param needsRestart whether the file is valid, but changes a setting that only a start applies
 * @param line where the fault is in the settings file, from 1; 0 if it has no place there
 */
public record FirstFault(boolean needsRestart, int line, int column) {
  public static final FirstFault NEEDS_RESTART = new FirstFault(/* needsRestart= */ true, 0, 0);

  /** A fault of a file as a whole, or of another file, such as the key's. */
  public static final FirstFault ELSEWHERE = at(0, 0);

  public static FirstFault at(int line, int column) {
    return new FirstFault(/* needsRestart= */ false, line, column);
  }
}
