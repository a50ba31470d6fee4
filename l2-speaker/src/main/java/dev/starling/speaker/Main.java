package dev.starling.speaker;

import dev.starling.cli.Console;
import dev.starling.cli.Relay;
import dev.starling.cli.SharedContainer;
import dev.starling.cli.Starling;
import dev.starling.membership.KeyFile;
import dev.starling.speaker.app.SpeakerRun;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The program: puts the parts together and leaves everything else to them. */
public final class Main {
  private Main() {}

  /** Runs the command line and ends the process with its exit code. */
  public static void main(String[] given) {
    System.exit(run(given));
  }

  static int run(String... given) {
    // The image's `starling` is a #! line, so the kernel passes that file's path first.
    String[] arguments =
        SharedContainer.isEntered() && given.length > 0
            ? Arrays.copyOfRange(given, 1, given.length)
            : given;
    boolean plugin = Boolean.getBoolean("starling.plugin");
    if (!plugin && arguments.length > 0 && arguments[0].equals("speaker")) {
      SpeakerRun.prepare();
    } else {
      if (SharedContainer.isEntered()) {
        SharedContainer.refusal().ifPresent(Main::refuse);
      }
      // Reflection would generate classes for each record of a reply: a fifth of a command's time.
      System.setProperty("jdk.reflect.useNativeAccessorOnly", "true");
    }
    Console console =
        new Console(
            new PrintWriter(System.out, false, StandardCharsets.UTF_8),
            new PrintWriter(System.err, true, StandardCharsets.UTF_8));
    if (SharedContainer.isEntered()) {
      OptionalInt relayed = Relay.run(List.of(arguments), console);
      if (relayed.isPresent()) {
        return relayed.getAsInt();
      }
    }
    String packaged = Main.class.getPackage().getImplementationVersion();
    String version = packaged == null ? "development" : packaged;
    Starling starling = new Starling(new SpeakerRun(version), Main::keyFault, version);
    return (plugin ? starling.asPlugin("kubectl") : starling).run(console, arguments);
  }

  private static void refuse(String why) {
    System.err.println("starling: " + why);
    System.exit(1);
  }

  private static @Nullable String keyFault(String text) {
    List<KeyFile.Fault> faults = KeyFile.parse(text).faults();
    return faults.isEmpty()
        ? null
        : faults.stream().map(KeyFile.Fault::message).collect(Collectors.joining("; "));
  }
}
