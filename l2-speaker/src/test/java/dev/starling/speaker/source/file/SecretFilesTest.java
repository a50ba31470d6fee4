package dev.starling.speaker.source.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.host.SecretFile;
import dev.starling.speaker.source.file.FileSource.Outcome;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretFilesTest {
  private static final String OPEN = "rw-r--r--";
  private static final String SETTINGS =
      """
      node: n1
      bind: 192.0.2.1
      oneNodeCluster: true
      keyFile: key
      bgp: {localAs: 65001, peers: [{address: 192.0.2.254, as: 65000, passwordFile: password}]}
      services:
        - name: web
          ips: [192.0.2.80]
          webhookFile: FOLDER/webhook
          checks: [{http: 'https://localhost/', certFile: client}]
      """;

  @TempDir Path folder;
  private Path settings;
  private FileSource source;

  @BeforeEach
  void writePrivateFilesIntoAnOpenFolder() throws IOException {
    chmod(".", "rwxr-xr-x");
    write("key", "TqC3l5wJ9sYvVd0mX2kHfQ8uGb7nZrPa-EoLtIy4_c6");
    write("password", "hunter2");
    write("webhook", "https://chat.example/secret");
    write("client", "a certificate and its key");
    settings = write("starling.yaml", SETTINGS.replace("FOLDER", folder.toString()));
    source = new FileSource(settings, Surroundings.named("host"), InstantSource.system());
  }

  @ParameterizedTest
  @CsvSource({
    "key,      rw-r--r--, rw-r-----",
    "key,      rw-rw-rw-, rw-r-----",
    "key,      rw-r-----, rw-r-----",
    "key,      r--------, r--------",
    "password, rw----r--, rw-------",
    "webhook,  rw-rw-r--, rw-r-----"
  })
  void aSecretBecomesPrivateAtTheStartAndAfterEachChange(String name, String given, String left)
      throws IOException {
    chmod(name, given);
    assertThat(source.poll(true)).isInstanceOf(Outcome.Applied.class);
    assertThat(mode(name)).isEqualTo(left);

    chmod(name, given);
    source.poll(false);
    assertThat(mode(name)).isEqualTo(left);
    assertThat(source.problems()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"key", "password", "webhook"})
  void aFileThatIsNamedByMistakeKeepsItsMode(String name) throws IOException {
    write(name, "127.0.0.1 localhost\n::1 lo");
    chmod(name, OPEN);
    source.poll(true);

    assertThat(mode(name)).isEqualTo(OPEN);
  }

  @Test
  void theKeyOfACheckIsOnlyReported() throws IOException {
    chmod("client", OPEN);
    source.poll(true);

    assertThat(mode("client")).isEqualTo(OPEN);
    assertThat(source.problems()).extracting(Problem::cause).containsExactly("secret_exposed");
  }

  @ParameterizedTest
  @CsvSource({"key", "password", "webhook"})
  void onAReadOnlyMountEachOpenFileIsReported(String name) throws IOException {
    SecretGuard guard = readOnlyGuard();
    chmod(name, OPEN);
    guard.protect();

    assertThat(guard.problems())
        .singleElement()
        .matches(
            it ->
                it.message()
                    .contains(name + ", and the speaker cannot make it private (Read-only"));

    chmod(name, "rw-r-----");
    guard.protect();
    assertThat(guard.problems()).isEmpty();
  }

  @Test
  void aClosedFolderOrTheVolumeOfASecretProtectsAReadOnlyKey() throws IOException {
    SecretGuard guard = readOnlyGuard();
    chmod("key", OPEN);
    chmod(".", "rwxr-x---");
    guard.protect();
    assertThat(guard.problems()).isEmpty();

    chmod(".", "rwxr-xr-x");
    Files.createSymbolicLink(folder.resolve("..data"), folder);
    guard.protect();
    assertThat(guard.problems()).isEmpty();
  }

  private SecretGuard readOnlyGuard() {
    source.poll(true);
    var guard = new SecretGuard(SecretFilesTest::failAsReadOnly);
    guard.configure(settings, source.inForce());
    return guard;
  }

  private static void failAsReadOnly(SecretFile file) throws IOException {
    throw new FileSystemException(file.path().toString(), null, "Read-only file system");
  }

  private Path write(String name, String text) throws IOException {
    Path file = Files.writeString(folder.resolve(name), text + "\n");
    chmod(name, "rw-------");
    return file;
  }

  private void chmod(String name, String mode) throws IOException {
    Files.setPosixFilePermissions(folder.resolve(name), PosixFilePermissions.fromString(mode));
  }

  private String mode(String name) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(name)));
  }
}
