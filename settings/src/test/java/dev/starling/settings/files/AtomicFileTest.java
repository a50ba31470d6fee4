package dev.starling.settings.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {
  @Test
  void theOldContentStaysUntilTheNewIsComplete(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "old");

    AtomicFile.replaceDurably(
        file,
        out -> {
          out.write('n');
          assertThat(file).hasContent("old");
        });

    assertThat(file).hasContent("n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void aFailedWriteLeavesOnlyTheOldFile(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "old");
    AtomicFile.Content failing =
        out -> {
          out.write('n');
          throw new IOException("disk full");
        };

    assertThatIOException().isThrownBy(() -> AtomicFile.replace(file, failing));

    assertThat(file).hasContent("old");
    assertThat(folder.toFile().list()).containsExactly("file");
  }
}
