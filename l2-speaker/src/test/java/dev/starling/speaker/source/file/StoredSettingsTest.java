package dev.starling.speaker.source.file;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.settings.config.Surroundings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The accepted settings that a released speaker has left in its state folder. */
class StoredSettingsTest {
  private static final String DRAINING_PRIMARY =
      """
      bind: 192.0.2.1
      oneNodeCluster: true
      keyFile: key
      services:
        - {name: db, ips: [192.0.2.80], onClaim: [/bin/true], connections: {drain: 5m}}
      """;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"9227522f", "27105c41"})
  void theAcceptedSettingsOpen(String release) throws IOException {
    Files.write(
        folder.resolve("accepted-%2Fetc%2Fstarling%2Fstarling.yaml"),
        stored(release + "/accepted-settings"));

    var backup = SettingsBackup.ofHost(folder, Path.of("/etc/starling/starling.yaml"));

    assertThat(backup.read().orElseThrow()).isEqualTo(stored("host-" + release + ".yaml"));
  }

  @Test
  void anUnsafeSettingIsLeftOutAndReportedUntilItIsRemoved() throws IOException {
    FileSource source = sourceOf(DRAINING_PRIMARY);
    assertStartsWithoutTheDrain(source);

    write(folder.resolve("starling.yaml"), DRAINING_PRIMARY.replace("5m", "0s"));
    source.poll(true);

    assertThat(source.problems()).isEmpty();
  }

  @Test
  void theAcceptedCopyStartsASpeakerDespiteAnUnsafeSetting() throws IOException {
    FileSource source = sourceOf("misspelt: 1");
    var backup = SettingsBackup.ofHost(folder, folder.resolve("starling.yaml"));
    write(backup.path(), DRAINING_PRIMARY + "\n# Accepted settings, version 1\n");
    source.backUpTo(backup);

    assertStartsWithoutTheDrain(source);
    assertThat(source.poll(false)).isInstanceOf(FileSource.Outcome.Refused.class);
    assertThat(source.problems()).hasSize(1);
  }

  private static void assertStartsWithoutTheDrain(FileSource source) {
    assertThat(source.poll(true)).isInstanceOf(FileSource.Outcome.Applied.class);
    assertThat(source.inForce().services().getFirst().promotes()).isTrue();
    assertThat(source.inForce().drainsConnections()).isFalse();
    assertThat(source.problems())
        .singleElement()
        .satisfies(
            it -> {
              assertThat(it.cause()).isEqualTo("setting_left_out");
              assertThat(it.message()).contains("connections.drain in line 5", "old primary");
              assertThat(it.remedy()).startsWith("Remove it, or give promotes: false");
            });
  }

  private FileSource sourceOf(String settings) throws IOException {
    write(folder.resolve("key"), "TqC3l5wJ9sYvVd0mX2kHfQ8uGb7nZrPa-EoLtIy4_c6");
    Path file = write(folder.resolve("starling.yaml"), settings);
    return new FileSource(file, Surroundings.named("n1"), InstantSource.system());
  }

  private static Path write(Path file, String text) throws IOException {
    Files.writeString(file, text);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  private byte[] stored(String name) throws IOException {
    String resource = "/dev/starling/speaker/compat/files/" + name;
    try (InputStream in = getClass().getResourceAsStream(resource)) {
      return requireNonNull(in, resource).readAllBytes();
    }
  }
}
