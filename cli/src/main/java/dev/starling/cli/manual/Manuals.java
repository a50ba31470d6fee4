package dev.starling.cli.manual;

import dev.starling.cli.Starling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine;

/** Writes the manual page for {@code bin/package}. */
public final class Manuals {
  private Manuals() {}

  /** Takes the version, the date and the file. */
  public static void main(String[] arguments) throws IOException {
    CommandLine model = model(arguments[0]);
    Files.writeString(
        Path.of(arguments[2]), ManPage.of(model.getCommandSpec(), arguments[0], arguments[1]));
  }

  static CommandLine model(String version) {
    return new Starling(_ -> 0, _ -> null, version).model();
  }
}
