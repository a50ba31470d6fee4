package dev.starling.cli;

import dev.starling.settings.host.SettingsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes the file of an option {@code --output}, which only its owner may read. */
public final class OutputFile {
  private OutputFile() {}

  /** Root may write into a shared folder, so this follows no link and replaces no file. */
  public static void create(String name, String text) {
    try {
      var ownerOnly = PosixFilePermissions.fromString("rw-------");
      Path file = Files.createFile(Path.of(name), PosixFilePermissions.asFileAttribute(ownerOnly));
      Files.write(file, text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      String cause =
          e instanceof FileAlreadyExistsException ? "it exists" : SettingsFiles.reason(e);
      throw new Failure("cannot write " + name + ": " + cause + "; give another --output");
    }
  }
}
