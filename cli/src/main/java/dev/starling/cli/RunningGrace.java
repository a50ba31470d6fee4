package dev.starling.cli;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.election.ServiceIp;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Finds out whether the peers still send this host the clients of a speaker that has ended. */
final class RunningGrace {
  /** The peers begin the grace a little later, and their clients must follow the move. */
  private static final Duration HANDOVER = Duration.ofSeconds(2);

  /** The part of a restart file that matters here. */
  record Stored(long endNanos, List<String> owned) {}

  private RunningGrace() {}

  /** Returns how long this host must keep its managed addresses; zero outside a restart grace. */
  static Duration remaining(Path stateFolder, List<HostNetwork.Address> addresses, long nowNanos)
      throws IOException {
    if (!Files.isDirectory(stateFolder)) {
      return Duration.ZERO;
    }
    List<String> held =
        addresses.stream()
            .filter(HostNetwork.Address::managed)
            .map(address -> new ServiceIp(address.ip()).text())
            .toList();
    long nanos = 0;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(stateFolder, "restart-*")) {
      for (Path file : files) {
        Stored stored = read(file);
        if (stored.owned().stream().anyMatch(held::contains)) {
          nanos = Math.max(nanos, stored.endNanos() - nowNanos + HANDOVER.toNanos());
        }
      }
    }
    return Duration.ofNanos(nanos);
  }

  private static Stored read(Path file) {
    try {
      return Json.read(Files.readAllBytes(file), Stored.class);
    } catch (IOException _) {
      // A new speaker has taken the file, or it is damaged.
      return new Stored(0, List.of());
    }
  }
}
