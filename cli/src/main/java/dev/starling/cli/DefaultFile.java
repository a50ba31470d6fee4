package dev.starling.cli;

import dev.starling.kube.pod.manifest.StaticPod;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The settings file of a command line that names none. */
public record DefaultFile(Path path) {
  /** Where the systemd unit has it. */
  static final DefaultFile STANDARD = new DefaultFile(Path.of("/etc/starling/starling.yaml"));

  /** Returns the file of the API server's static Pod if only that one exists. */
  public DefaultFile orStaticPod() {
    Path pod = Path.of(StaticPod.FOLDER, "starling.yaml");
    return Files.notExists(path) && Files.exists(pod) ? new DefaultFile(pod) : this;
  }

  /**
   * The path. If nothing is there, the command line lacks an argument.
   *
   * @param argument how to name another file
   */
  public Path require(ParseResult arguments, String argument) {
    // Not !exists: a folder that this user may not enter is reported when the file is read.
    if (Files.notExists(path)) {
      throw new ParameterException(
          arguments.commandSpec().commandLine(),
          "there is no " + path + "; create it, or give " + argument);
    }
    return path;
  }
}
