package dev.starling.speaker.app;

import dev.starling.membership.KeyText;
import dev.starling.speaker.apps.hooks.OwedReleases;
import dev.starling.speaker.jvm.ProcessStart;
import dev.starling.speaker.report.node.NoteReporter;
import dev.starling.speaker.serve.log.Logging;
import dev.starling.speaker.source.file.FileSource;
import dev.starling.speaker.source.kubernetes.FirstKey;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one speaker from the first read of its files to its exit code.
 *
 * <p>The start is ordered for speed: the join begins as soon as the key is derived, links open
 * during the join, and metrics and HTTP come last. SIGTERM or SIGINT drains the speaker, silences
 * it, leaves the group and closes the rest, within 7.5 seconds whatever hangs. Commands add at most
 * ten. With {@code restartGrace}, SIGUSR1 ends it in the same way but keeps its IPs.
 */
public final class SpeakerApplication {
  private static final Logger LOG = LoggerFactory.getLogger(SpeakerApplication.class);
  private static final int EXIT_FAILED = Startup.EXIT_FAILED;
  private static final Duration END_LIMIT = Duration.ofMillis(7_500);

  /**
   * With the value INT, SIGINT restarts too. The unit uses that signal, because it stops an older
   * speaker in order, which SIGUSR1 would kill.
   */
  private static final String RESTART_SIGNAL = "STARLING_RESTART_SIGNAL";

  private final String version;
  private final CountDownLatch toEnd = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable RunningSpeaker speaker;
  private volatile int exitCode;
  private final AtomicReference<@Nullable Ending> ending = new AtomicReference<>();

  /**
   * A speaker that has not begun.
   *
   * @param version of the program, for the status and the log
   */
  public SpeakerApplication(String version) {
    this.version = version;
  }

  /** Runs until the speaker is told to end, and returns the exit code. */
  public int run(Path settingsFile) {
    handleSignals();
    FatalErrorHandler fatalErrors = new FatalErrorHandler(Runtime.getRuntime()::halt);
    // A thread that dies is a broken invariant: without its detector a speaker would look healthy.
    Thread.setDefaultUncaughtExceptionHandler((_, cause) -> fatalErrors.accept(cause));
    var startup = new Startup(settingsFile, System.getenv());
    try {
      Startup.Attempt attempt = startup.readFiles(toEnd);
      int code =
          attempt.faults().isEmpty()
              ? run(attempt.source(), startup.owed, fatalErrors)
              : attempt.exitCode();
      startup.owed.close(ending.get() == Ending.RESTART, System.nanoTime());
      Logging.flush();
      return code;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return EXIT_FAILED;
    } finally {
      ended.countDown();
    }
  }

  private int run(FileSource source, OwedReleases owed, FatalErrorHandler fatalErrors)
      throws InterruptedException {
    Instant executed = ProcessStart.ofThis();
    LOG.info(
        "starling {} of node {} started {} ms ago, reading {}",
        version,
        source.inForce().node(),
        NoteReporter.millisSince(executed),
        source.name());
    List<KeyText> keys =
        source.keys().isEmpty()
            ? new FirstKey(source).await(() -> toEnd.getCount() == 0)
            : source.keys();
    if (keys.isEmpty()) {
      LOG.info("stopped while waiting for a key");
      return exitCode;
    }
    boolean refused = source.isRefused();
    RunningSpeaker running =
        RunningSpeaker.start(
            source,
            keys,
            new RunningSpeaker.Identity(version, executed),
            fatalErrors,
            owed,
            this::endForRestart);
    speaker = running;
    if (refused) {
      // The status must show a change that was refused during the wait.
      running.reload();
    }
    toEnd.await();
    boolean restart = running.decideRestart(Objects.requireNonNull(ending.get()));
    Thread.ofPlatform().daemon().name("end-limit").start(this::haltLater);
    running.end(restart);
    return exitCode;
  }

  /** As a failure, after which every kind of supervisor starts it again. */
  private void endForRestart() {
    exitCode = EXIT_FAILED;
    end(Ending.STOP);
  }

  /** A stop overrides a restart that has not begun, and not the other way round. */
  private void end(Ending asked) {
    ending.updateAndGet(before -> before == null || before == Ending.RESTART ? asked : before);
    toEnd.countDown();
  }

  private void handleSignals() {
    Signals.handle("HUP", this::reload);
    boolean term = Signals.handle("TERM", () -> end(Ending.TERMINATE));
    Signals.handle("USR1", () -> end(Ending.RESTART));
    Ending byInterrupt = "INT".equals(System.getenv(RESTART_SIGNAL)) ? Ending.RESTART : Ending.STOP;
    boolean interrupt = Signals.handle("INT", () -> end(byInterrupt));
    if (!term || !interrupt) {
      Runtime.getRuntime().addShutdownHook(new Thread(this::endAndWait, "end"));
    }
  }

  private void reload() {
    RunningSpeaker running = speaker;
    if (running != null) {
      running.reload();
    }
  }

  private void endAndWait() {
    end(Ending.STOP);
    try {
      var _ = ended.await(endLimit().toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Duration endLimit() {
    RunningSpeaker running = speaker;
    return running == null ? END_LIMIT : END_LIMIT.plus(running.commandsLimit());
  }

  private void haltLater() {
    try {
      Thread.sleep(endLimit());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Runtime.getRuntime().halt(EXIT_FAILED);
  }
}
