package dev.starling.speaker.apps.hooks;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The release file that a released speaker has left in its state folder. */
class StoredReleasesTest {
  private static final String DEMOTE = "/usr/local/bin/demote";

  @ParameterizedTest
  @ValueSource(strings = {"9227522f", "27105c41"})
  void theReleaseFileOpens(String release, @TempDir Path folder) throws IOException {
    String stored = "/dev/starling/speaker/compat/files/" + release + "/release";
    Path file = folder.resolve("release-%2Fetc%2Fstarling%2Fstarling.yaml");
    try (InputStream in = getClass().getResourceAsStream(stored)) {
      Files.copy(requireNonNull(in, stored), file);
    }
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    Path boot = Files.writeString(folder.resolve("boot"), "first\n");
    List<String> ips = List.of("192.0.2.80", "2001:db8::80");
    var db =
        new ReleaseFile.Command("n1", "db", ips, List.of(DEMOTE, "db"), "postgres", 10_000, 30_000);
    var web =
        new ReleaseFile.Command(
            "n1", "web", List.of("192.0.2.81"), List.of(DEMOTE), null, 5_000, 0);

    try (ReleaseFile releases =
        requireNonNull(ReleaseFile.open(folder, Path.of("/etc/starling/starling.yaml"), boot))) {
      assertThat(releases.load())
          .containsExactly(
              new ReleaseFile.Owed(db, 9_000_000_000L), new ReleaseFile.Owed(web, null));
    }
  }
}
