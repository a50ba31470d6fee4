package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.KeyFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeygenTest {
  private final StringWriter output = new StringWriter();

  @RepeatedTest(20)
  void whatKeygenPrintsIsAGoodKeyFile() {
    assertThat(run("keygen")).isZero();
    assertThat(KeyFile.parse(output.toString()).faults()).isEmpty();
    assertThat(KeyFile.parse(output.toString()).keys()).hasSize(1);
  }

  @Test
  void aKeyFileIsPrivateAndNeverReplaced(@TempDir Path folder) throws IOException {
    Path key = folder.resolve("key");
    assertThat(run("keygen", "-o", key.toString())).isZero();
    String first = Files.readString(key);

    assertThat(KeyFile.parse(first).keys()).hasSize(1);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
        .isEqualTo("rw-------");
    assertThat(run("keygen", "-o", key.toString())).isEqualTo(1);
    assertThat(key).hasContent(first);
    assertThat(output.toString()).contains("it exists").doesNotContain(first.strip());
  }

  @ParameterizedTest
  @CsvSource({
    "rwxr-xr-x, rw-r--r--, true",
    "rwxr-xr-x, rw-----w-, true",
    "rwxr-xr-x, rw-rw----, true",
    "rwx------, rw-r--r--, true",
    "rwxr-xr-x, rw-r-----, false"
  })
  void checkWarnsOfAKeyThatEveryUserCanReadOrChange(
      String folderMode, String keyMode, boolean advises, @TempDir Path folder) throws IOException {
    Path key = folder.resolve("key");
    run("keygen", "-o", key.toString());
    Path settings = folder.resolve("starling.yaml");
    Files.writeString(settings, "{node: n1, bind: 127.0.0.1, oneNodeCluster: true, keyFile: key}");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(folderMode));
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString(keyMode));

    assertThat(run("check", settings.toString())).isZero();
    assertThat(output.toString().contains("chmod g-w,o= " + key)).isEqualTo(advises);
  }

  private int run(String... words) {
    Console console = new Console(new PrintWriter(output), new PrintWriter(output));
    return new Starling(options -> 1, text -> null, "test").run(console, words);
  }
}
