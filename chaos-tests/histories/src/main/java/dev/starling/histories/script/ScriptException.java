package dev.starling.histories.script;

/** A script cannot be read. The message names the file, the line if there is one, and the cause. */
public final class ScriptException extends RuntimeException {
  ScriptException(String message) {
    super(message);
  }
}
