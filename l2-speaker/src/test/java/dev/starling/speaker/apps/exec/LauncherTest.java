package dev.starling.speaker.apps.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import dev.starling.settings.config.health.Program;
import dev.starling.settings.host.Account;
import dev.starling.speaker.apps.exec.Launcher.Leftovers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("timed")
class LauncherTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  @TempDir Path folder;

  @Test
  void aProgramThatIsStillBeingWrittenIsWorthAnotherAttemptAndAMissingOneIsNot()
      throws IOException, InterruptedException {
    Path file = Files.copy(Path.of("/bin/true"), folder.resolve("true"));
    var program = new Program(List.of(file.toString()), null);
    try (var _ = Files.newOutputStream(file, StandardOpenOption.APPEND)) {
      var builder = new ProcessBuilder(file.toString());
      assertThatIOException().isThrownBy(builder::start).matches(Shortage::explains);
    }
    Files.delete(file);
    assertThat(Launcher.run(program, Map.of(), LONG, Leftovers.KILL, () -> true).kind())
        .isEqualTo(Exit.Kind.ABORTED);
  }

  @Test
  void aFailureHasItsCodeAndTheEndOfTheOutputInOneLine() throws InterruptedException {
    Exit exit = run("seq 50000; printf 'no\\033\\n%s\\n' $DIR >&2; exit 3", LONG, Leftovers.KILL);
    assertThat(exit.kind()).isEqualTo(Exit.Kind.EXIT_CODE);
    assertThat(exit.error().reveal())
        .startsWith("exit code 3: ")
        .endsWith("49999 50000 no " + folder)
        .hasSizeLessThan(320);
  }

  @Test
  void aTimeoutKillsChildrenOrphansAndDaemons() throws IOException, InterruptedException {
    String script =
        """
        env -i sleep 60 & echo $! >>$DIR/pids
        (sleep 60 & echo $! >>$DIR/pids)
        (setsid sleep 60 & echo $! >>$DIR/pids)
        echo $$ >>$DIR/pids; trap '' TERM; yes
        """;
    Exit exit = run(script, Duration.ofSeconds(1), Leftovers.KEEP);
    assertThat(exit.error().reveal()).startsWith("killed after 1000 ms: y y");
    List<String> pids = Files.readAllLines(folder.resolve("pids"));
    assertThat(pids).hasSize(4);
    await().until(() -> pids.stream().noneMatch(LauncherTest::runs));
  }

  @Test
  void aCheckLeavesOnlyDaemonsBehind() throws IOException, InterruptedException {
    String script =
        """
        yes & echo $! >$DIR/job
        setsid sh -c 'echo $$ >$DIR/daemon; exec sleep 60' &
        until [ -s $DIR/daemon ]; do sleep 0.01; done
        """;
    assertThat(run(script, LONG, Leftovers.KILL).kind()).isEqualTo(Exit.Kind.SUCCESS);
    String daemon = Files.readString(folder.resolve("daemon")).strip();
    try {
      await().until(() -> !runs(Files.readString(folder.resolve("job")).strip()));
      assertThat(runs(daemon)).isTrue();
    } finally {
      ProcessHandle.of(Long.parseLong(daemon)).ifPresent(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void aBackgroundJobOfACommandCanStillWrite() throws InterruptedException {
    run("(sleep 0.3; seq 30000 && touch $DIR/done) &", LONG, Leftovers.KEEP);
    await().until(() -> Files.exists(folder.resolve("done")));
  }

  @Test
  void aProgramInheritsNoDescriptorAndRunsLeakNone() throws IOException, InterruptedException {
    assertThat(run("ls /proc/$$/fd; exit 1", LONG, Leftovers.KILL).error().reveal())
        .isEqualTo("exit code 1: 0 1 2");
    int before = descriptors();
    for (int i = 0; i < 30; i++) {
      run("true", LONG, i % 2 == 0 ? Leftovers.KILL : Leftovers.KEEP);
    }
    await().until(() -> descriptors() < before + 10);
  }

  @Test
  void aProgramThatCannotStartSaysWhy() throws IOException, InterruptedException {
    String plain = Files.createFile(folder.resolve("plain")).toString();
    assertThat(error(new Program(List.of(plain), null))).contains("chmod +x");
    assertThat(error(new Program(List.of(plain + " a"), null))).contains("is missing", "element");
    assertThat(error(new Program(List.of("no-such-program"), null))).contains("is not on PATH");
    assertThat(error(new Program(List.of("true"), "no-such-user"))).contains("/etc/passwd");
  }

  @Test
  void onlyRootChangesTheUser() throws IOException, InterruptedException {
    Program program = new Program(List.of("sh", "-c", "id -un; echo $USER; exit 1"), "nobody");
    assertThat(error(program))
        .contains(Account.currentUid() == 0 ? "exit code 1: nobody nobody" : "runs as root");
  }

  @Test
  void aProgramThatPrintsMuchDoesNotWaitForItsReader() throws InterruptedException {
    // One pipe's content every 50 ms would take 76 s.
    assertThat(run("head -c 100000000 /dev/zero", LONG, Leftovers.KILL).kind())
        .isEqualTo(Exit.Kind.SUCCESS);
  }

  @Test
  void noRunStartsWhileAKilledProcessOfTheLastOneHangs() throws InterruptedException {
    Path started = folder.resolve("started");
    var program = new Program(List.of("sh", "-c", "echo >>" + started + "; sleep 60"), null);
    var hangs = new AtomicBoolean(true);
    var repeated =
        new RepeatedProgram(
            program, Duration.ofSeconds(1), it -> hangs.get() || Descendants.runs(it));

    assertThat(repeated.run().error().reveal()).startsWith("killed after");
    assertThat(repeated.run().error().reveal()).contains("of an earlier run hangs");
    assertThat(started).content().isEqualTo("\n");

    hangs.set(false);
    await().until(() -> repeated.run().error().reveal().startsWith("killed after"));
    assertThat(started).content().isEqualTo("\n\n");
  }

  @Test
  void aVirtualThreadRunsAndKillsAProgram() throws InterruptedException, ExecutionException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var failed = threads.submit(() -> run("echo no; exit 3", LONG, Leftovers.KILL));
      String orphan = "(sleep 60 & echo $!); sleep 60";
      var hung = threads.submit(() -> run(orphan, Duration.ofSeconds(1), Leftovers.KILL));
      assertThat(failed.get().error().reveal()).isEqualTo("exit code 3: no");
      String error = hung.get().error().reveal();
      assertThat(error).matches("killed after 1000 ms: \\d+");
      await().until(() -> !runs(error.substring(error.lastIndexOf(' ') + 1)));
    }
  }

  @Test
  void startsThatHangDoNotKeepAnotherFromItsTurn() {
    var launch = new LaunchThreads();
    var disk = new CompletableFuture<Boolean>();
    var hanging = new AtomicInteger();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int i = 0; i < 10; i++) {
          var _ =
              threads.submit(() -> launch.call(() -> hanging.incrementAndGet() > 0 && disk.join()));
        }
        await().until(() -> hanging.get() == 10);
        assertThat(threads.submit(() -> launch.call(() -> Thread.currentThread().isVirtual())))
            .succeedsWithin(LONG)
            .isEqualTo(false);
      } finally {
        disk.complete(true);
      }
    }
  }

  private static String error(Program program) throws InterruptedException {
    return Launcher.run(program, Map.of(), LONG, Leftovers.KILL, () -> true).error().reveal();
  }

  private Exit run(String script, Duration timeout, Leftovers leftovers)
      throws InterruptedException {
    Program program = new Program(List.of("sh", "-c", script), null);
    return Launcher.run(program, Map.of("DIR", folder.toString()), timeout, leftovers, () -> true);
  }

  private static int descriptors() throws IOException {
    try (var files = Files.list(Path.of("/proc/self/fd"))) {
      return (int) files.count();
    }
  }

  /** A zombie has ended; it only waits for an init process that may never collect it. */
  private static boolean runs(String pid) {
    try {
      return !Files.readString(Path.of("/proc", pid, "stat")).contains(") Z ");
    } catch (IOException _) {
      return false;
    }
  }
}
