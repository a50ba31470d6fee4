package dev.starling.chaos.links;

import dev.starling.chaos.Lab;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Posix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;

/** {@code starling drain --strict} on a node of a lab, whose speakers have no control socket. */
final class StrictDrain {
  static final String OUTPUT_FILTER =
      """
      table inet egress { chain out { type filter hook output priority 0; policy drop;
        ct state established,related accept; oif lo accept; meta l4proto != tcp accept; }; }
      """;

  private final Lab lab;
  private final String node;
  private final Path starling;

  /** Restarts the node's speaker with a control socket. */
  StrictDrain(Lab lab, String node, Path launcher) throws IOException {
    this.lab = lab;
    this.node = node;
    var onlyOwner = PosixFilePermissions.fromString("rwx------");
    Path folder = lab.files().configuration(node).resolveSibling(node + "-control");
    Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(onlyOwner));
    String script =
        "#!/bin/sh\nSTARLING_CONTROL_DIR='%s' exec '%s' \"$@\"\n".formatted(folder, launcher);
    starling = lab.files().write(node, "with-control", script);
    Files.setPosixFilePermissions(starling, onlyOwner);
    lab.speaker(node).end(Posix.SIGKILL);
    lab.speaker(node).awaitEnd(Duration.ofSeconds(10));
    lab.speaker(node).startAgain(starling);
  }

  /** Starts the command, whose output ends with its exit code. */
  Command begin() {
    String script = "\"$0\" drain --wait-connections 30s --strict 2>&1; echo \"exit $?\"";
    return Command.arm(
        lab.network().node(node).command(List.of("sh", "-c", script, starling.toString())));
  }

  void undo() {
    Command.run(lab.network().node(node).command(List.of(starling.toString(), "undrain")));
  }
}
