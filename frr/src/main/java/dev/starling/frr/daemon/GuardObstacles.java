package dev.starling.frr.daemon;

import dev.starling.frr.model.Daemon;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Turns the guard's notes into a cause and a remedy. */
final class GuardObstacles {
  private static final int NOTE_LENGTH_MAX = 900;
  private static final String WITHOUT_ZEBRA =
      "; use peers that need no zebra: an address in place of an interface, no dualStack,"
          + " and no BFD echo";

  private GuardObstacles() {}

  static String noGuard(Path folder) {
    return "no guard reads the lease in "
        + folder
        + "; check that the container frr runs and"
        + " mounts this folder (the kustomize component bgp adds it), and that its image has the"
        + " speaker's version";
  }

  /** Returns what the guard noted about a daemon, or null. */
  static @Nullable String of(Daemon daemon, Path folder, boolean external) {
    String name = daemon.word();
    String note = read(folder.resolve(name + ".obstacle"));
    int space = note.indexOf(' ');
    if (space < 0) {
      return null;
    }
    String detail = note.substring(space + 1);
    return switch (note.substring(0, space)) {
      case "missing" ->
          detail.equals("ip")
              ? "zebra's guard needs the program ip; install iproute2"
              : "FRR is not installed: "
                  + detail
                  + " is missing; run `apt install frr` or `dnf install frr`, or set"
                  + " bgp.frr.programs";
      case "capability" ->
          name
              + " lacks the capabilities "
              + detail.replace(" ", ", ")
              + (external
                  ? "; add them to the container frr, as the kustomize component bfd does"
                  : "; run the speaker as root, or add them to AmbientCapabilities and"
                      + " CapabilityBoundingSet of its unit");
      case "port" ->
          "another program uses BFD's UDP port "
              + detail
              + "; a node can run one BFD daemon, so"
              + " stop the other one (`ss -ulpn` names it) or remove BFD from Starling's peers";
      case "zebra" ->
          "another zebra runs on this node ("
              + detail
              + "), and two would overwrite each other's routes"
              + WITHOUT_ZEBRA;
      case "routes" ->
          "zebra would delete the kernel's routes with FRR's protocol numbers, such as "
              + detail.strip()
              + WITHOUT_ZEBRA;
      default -> exited(name, detail, read(folder.resolve(name + ".last")));
    };
  }

  private static String exited(String name, String status, String output) {
    String remedy =
        output.contains("usable addresses") || output.contains("Program cannot continue")
            ? "; another program may listen on bgp.listenPort, so change or remove that setting"
            : "; the guard starts it again";
    if (output.contains("Permission denied")) {
      remedy =
          "; AppArmor or SELinux may deny it the folder of the sockets; see docs/reference/frr.md";
    }
    return name
        + " ended with status "
        + status
        + (output.isEmpty() ? "" : " (" + output + ")")
        + remedy;
  }

  /** Returns the printable characters of a file's first line; nothing if that is incomplete. */
  private static String read(Path file) {
    StringBuilder line = new StringBuilder();
    try (Reader reader = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
      for (int c = reader.read(); c >= 0; c = reader.read()) {
        if (c == '\n' || line.length() == NOTE_LENGTH_MAX) {
          return line.toString();
        }
        line.append(c >= ' ' && c <= '~' ? (char) c : '?');
      }
      return "";
    } catch (IOException e) {
      return "";
    }
  }
}
