package dev.starling.speaker;

/** Runs the commands that ask a speaker in one JVM, which then writes their start-up cache. */
public final class CommandTraining {
  private CommandTraining() {}

  /** Takes the settings file of a running speaker, and the name of one of its services. */
  public static void main(String[] arguments) {
    String settings = "--config=" + arguments[0];
    Main.run("owns", settings, arguments[1]);
    Main.run("status", settings, "--output=nagios");
    Main.run("status", settings, "--json");
    Main.run("status", settings);
    Main.run("why", settings, arguments[1]);
    System.exit(0);
  }
}
