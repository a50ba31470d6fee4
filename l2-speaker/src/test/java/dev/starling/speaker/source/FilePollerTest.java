package dev.starling.speaker.source;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("timed")
class FilePollerTest {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final Duration INTERVAL = Duration.ofMillis(20);

  @TempDir Path root;
  private final List<Throwable> broken = new CopyOnWriteArrayList<>();
  private Path folder;
  private Path file;
  private DirectoryWatch watch;

  @BeforeEach
  void open() throws IOException {
    folder = Files.createDirectories(root.resolve("etc/starling"));
    file = Files.writeString(folder.resolve("watched"), "old");
    watch = new DirectoryWatch();
  }

  @AfterEach
  void close() {
    watch.close();
    assertThat(broken).isEmpty();
  }

  @Test
  void aWriteInPlaceEndsTheWait() throws IOException, InterruptedException {
    watchQuiet(file);
    Files.writeString(file, "new");
    assertNoticed();
  }

  @Test
  void anEditorsRenameEndsTheWait() throws IOException, InterruptedException {
    Path saved = Files.writeString(folder.resolve("watched.tmp"), "new");
    watchQuiet(file);
    Files.move(saved, file, ATOMIC_MOVE);
    assertNoticed();
  }

  @Test
  void theKubeletsSwapOfASecretEndsTheWait() throws IOException, InterruptedException {
    for (String version : List.of("..1", "..2")) {
      Files.writeString(Files.createDirectory(folder.resolve(version)).resolve("key"), version);
    }
    Files.createSymbolicLink(folder.resolve("..data"), Path.of("..1"));
    Path next = Files.createSymbolicLink(folder.resolve("..data_tmp"), Path.of("..2"));
    watchQuiet(Files.createSymbolicLink(folder.resolve("key"), Path.of("..data/key")));
    Files.move(next, folder.resolve("..data"), ATOMIC_MOVE);
    assertNoticed();
  }

  @Test
  void aWriteBehindAbsoluteAndRelativeLinksEndsTheWait() throws IOException, InterruptedException {
    Path other = Files.createDirectory(root.resolve("other"));
    Path near = Files.createSymbolicLink(other.resolve("near"), Path.of("../etc/starling/watched"));
    watchQuiet(Files.createSymbolicLink(root.resolve("far"), near));
    Files.writeString(file, "new");
    assertNoticed();
  }

  @Test
  void aRenamedAncestorEndsTheWait() throws IOException, InterruptedException {
    watchQuiet(file);
    Files.move(root.resolve("etc"), root.resolve("former"));
    assertNoticed();
  }

  @Test
  void theFolderOfAMissingFileEndsTheWait() throws IOException, InterruptedException {
    watchQuiet(folder.resolve("mounted-late/key"));
    Files.createDirectory(folder.resolve("mounted-late"));
    assertNoticed();
  }

  @Test
  void anotherFileInTheFolderDoesNotEndTheWait() throws IOException, InterruptedException {
    watch.add(file);
    Files.writeString(folder.resolve("speaker.log"), "a line");
    assertThat(watch.staysQuietFor(INTERVAL)).isTrue();
  }

  @Test
  void aFileThatCanChangeWithoutAnEventIsRefused() throws IOException {
    Files.createLink(root.resolve("second-name"), file);
    Path loop = Files.createSymbolicLink(root.resolve("loop"), Path.of("loop"));

    assertThatIOException().isThrownBy(() -> watch.add(file)).withMessageContaining("another dir");
    assertThatIOException().isThrownBy(() -> watch.add(loop)).withMessageContaining("too many");
    assertThatIOException()
        .isThrownBy(() -> watch.add(Path.of("/proc/uptime")))
        .withMessageContaining("type proc");
  }

  @Test
  void pollsAreSkippedAtRestAndOneComesAsASafeguard() {
    Duration rest = INTERVAL.multipliedBy(FilePoller.INTERVALS_PER_SAFETY_POLL);
    List<Long> times = new CopyOnWriteArrayList<>();
    try (var poller = poller(INTERVAL, Set.of(file), () -> times.add(System.nanoTime()))) {
      poller.start();
      // Other programs' files in a parent folder may end any one rest early.
      await()
          .atMost(LONG)
          .until(
              () ->
                  IntStream.range(1, times.size())
                      .anyMatch(i -> times.get(i) - times.get(i - 1) >= rest.toNanos()));
    }
  }

  @Test
  void pollsGoOnWhereTheFilesCannotBeWatchedOrNeedPolling() {
    for (Set<Path> files : List.of(Set.of(Path.of("/proc/uptime")), Set.<Path>of())) {
      var polls = new AtomicInteger();
      try (var poller = poller(Duration.ofMillis(5), files, polls::incrementAndGet)) {
        poller.start();
        // A resting poller would need 30 s for these.
        await().atMost(LONG).until(() -> polls.get() > 300);
      }
    }
  }

  private FilePoller poller(Duration interval, Set<Path> files, Runnable polled) {
    return new FilePoller(
        interval,
        () -> {
          polled.run();
          return files;
        },
        broken::add);
  }

  private void watchQuiet(Path path) throws IOException, InterruptedException {
    watch.add(path);
    assertThat(watch.staysQuietFor(INTERVAL)).isTrue();
  }

  private void assertNoticed() throws InterruptedException {
    assertThat(watch.staysQuietFor(LONG)).isFalse();
  }
}
