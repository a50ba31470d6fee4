package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedContainerTest {
  @TempDir Path cgroups;

  @ParameterizedTest
  @CsvSource({
    "memory.max, 536870912, 50, false",
    "memory.max, 536870912, 60, true",
    "memory.max, max, 60, false",
    "memory/memory.limit_in_bytes, 268435456, 20, false",
    "memory/memory.limit_in_bytes, 268435456, 30, true",
    "memory/memory.limit_in_bytes, 9223372036854771712, 60, false",
    "other, 1, 60, false"
  })
  void onlyTheOldestCommandsThatFitTheLimitRun(String file, String limit, int pid, boolean refused)
      throws IOException {
    Files.createDirectory(cgroups.resolve("memory"));
    Files.writeString(cgroups.resolve(file), limit + "\n");
    Files.writeString(
        cgroups.resolve(file).resolveSibling("cgroup.procs"), "60\n1\n20\n30\n40\n50\n");

    assertThat(SharedContainer.refusal(cgroups, pid).isPresent()).isEqualTo(refused);
  }

  @Test
  @Tag("timed")
  void aSessionEndsWithItsInputAndIsAbortedIfItsOutputBlocks() throws IOException {
    var aborted = new AtomicBoolean();
    var keyboard = new PipedOutputStream();
    var session =
        new SharedContainer.Session(
            new PipedInputStream(keyboard), Duration.ofMillis(200), () -> aborted.set(true));
    session.noteProgress();
    assertThat(session.isOpen()).isTrue();

    await().untilTrue(aborted);

    keyboard.close();
    await().until(() -> !session.isOpen());
  }
}
