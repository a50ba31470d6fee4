package dev.starling.frr.commands;

import java.util.List;

/**
 * One change of a daemon's configuration.
 *
 * @param context the commands that lead from {@code configure terminal} to the right node
 * @param commands sent in order, until one is refused
 * @param undo removes what a refused step has left; sent from {@code configure terminal}
 * @param commit records the change, once every command is accepted
 */
public record Step(
    List<String> context, List<String> commands, List<String> undo, Runnable commit) {
  private static final String PASSWORD = " password ";

  /** Returns a step that needs no undoing. */
  static Step of(List<String> context, String command, Runnable commit) {
    return new Step(context, List.of(command), List.of(), commit);
  }

  /** Whether the step may be sent without waiting for the reply to the one before. */
  public boolean canFollow(Step other) {
    return isAtomic() && other.isAtomic() && context.equals(other.context);
  }

  private boolean isAtomic() {
    return commands.size() == 1 && undo.isEmpty();
  }

  /** Whether a command has taken effect although FRR reports an error. */
  public static boolean tookEffect(String command, String reply) {
    // bgpd fails only to pass this one on to zebra.
    return command.endsWith(" graceful-restart") && reply.contains("configuration changed");
  }

  /** Whether the command has a password, which FRR's reply may repeat. */
  public static boolean isSecret(String command) {
    return command.contains(PASSWORD);
  }

  /** Returns the command without its password. */
  public static String redact(String command) {
    return isSecret(command)
        ? command.substring(0, command.indexOf(PASSWORD)) + PASSWORD + "(hidden)"
        : command;
  }

  @Override
  public String toString() {
    return context + " " + commands.stream().map(Step::redact).toList();
  }
}
