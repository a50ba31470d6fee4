package dev.starling.frr.daemon;

import dev.starling.frr.model.Daemon;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Renews the lease at the guard, on a thread that does nothing else. On a host that thread also
 * starts the guard. The head of guard.sh describes the protocol.
 */
public final class GuardedDaemons implements Daemons {
  /** The log event of each line from the guard or a daemon. */
  public static final String OUTPUT_EVENT = "frr-output";

  /** The level of that event. */
  public static final Level OUTPUT_LEVEL = Level.INFO;

  private static final Logger LOG = LoggerFactory.getLogger(GuardedDaemons.class);
  private static final Duration RENEWAL = Duration.ofMillis(100);
  private static final Duration CLOSE_TIME_MAX = Duration.ofSeconds(5);

  // These count renewals, not time, so that a pause of the speaker is not blamed on the guard.
  private static final int UNREAD_UNTIL_REPORT = 30;
  private static final int UNREAD_UNTIL_KILL = 100;
  private static final int RESTART_PAUSE_MAX = 100;

  private final GuardOptions options;
  private final BooleanSupplier loopTurns;
  private final String leaseId = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
  private final Thread thread = Thread.ofPlatform().daemon().name("frr-lease").unstarted(this::run);

  private volatile Request request = new Request(Set.of(), 0);
  private volatile Path folderPath;
  private volatile @Nullable String guardObstacle;
  private volatile Supplier<Duration> extension = () -> Duration.ZERO;
  private volatile boolean closed;
  private volatile boolean restarting;

  // Only the lease's thread uses these.
  private @Nullable SocketFolder folder;
  private @Nullable LeasePipe pipe;
  private @Nullable GuardProcess guard;
  private int unread;
  private int restartPause;
  private int untilRestart;

  private record Request(Set<Daemon> daemons, int listenPort) {}

  private GuardedDaemons(GuardOptions options, BooleanSupplier loopTurns) {
    this.options = options;
    this.loopTurns = loopTurns;
    this.folderPath = SocketFolder.preferred(options);
  }

  /**
   * Starts the lease's thread. No file and no process is made until a daemon is required.
   *
   * @param loopTurns asked before each renewal, and must not block; false lets the lease expire
   */
  public static GuardedDaemons start(GuardOptions options, BooleanSupplier loopTurns) {
    GuardedDaemons daemons = new GuardedDaemons(options, loopTurns);
    daemons.thread.start();
    return daemons;
  }

  /**
   * Lets each lease last for what {@code timeout} returns, if that is longer. It must not block.
   */
  public void extendTo(Supplier<Duration> timeout) {
    extension = timeout;
  }

  @Override
  public void require(Set<Daemon> daemons, int listenPort) {
    Request next = new Request(Set.copyOf(daemons), listenPort);
    if (!next.equals(request)) {
      request = next;
      LockSupport.unpark(thread);
    }
  }

  @Override
  public Path socket(Daemon daemon) {
    return folderPath.resolve(leaseId).resolve(daemon.word() + ".vty");
  }

  @Override
  public @Nullable String obstacle(Daemon daemon) {
    if (!request.daemons().contains(daemon)) {
      return null;
    }
    String general = guardObstacle;
    return general != null
        ? general
        : GuardObstacles.of(daemon, folderPath.resolve(leaseId), options.external());
  }

  private void run() {
    try {
      while (!closed) {
        if (folder == null && request.daemons().isEmpty()) {
          LockSupport.park(this);
          continue;
        }
        try {
          renew();
        } catch (IOException e) {
          guardObstacle = e.getMessage();
        }
        LockSupport.parkNanos(this, RENEWAL.toNanos());
      }
    } finally {
      release();
    }
  }

  private void renew() throws IOException {
    if (folder != null && !folder.intact()) {
      release();
    }
    if (folder == null || pipe == null) {
      folder = SocketFolder.claim(options);
      folderPath = folder.path();
      pipe = new LeasePipe(folderPath.resolve("lease"));
    }
    LeasePipe lease = pipe;
    if (!options.external() && !keepGuardRunning()) {
      return;
    }
    if (!loopTurns.getAsBoolean()) {
      return;
    }
    if (lease.send(line())) {
      unread = 0;
      restartPause = 0;
      guardObstacle = null;
    } else if (++unread >= UNREAD_UNTIL_REPORT) {
      guardObstacle =
          options.external()
              ? GuardObstacles.noGuard(folderPath)
              : "FRR's guard does not read the lease; the speaker will start another one";
      if (guard != null && unread >= UNREAD_UNTIL_KILL) {
        guard.kill();
      }
    }
  }

  private String line() {
    Request now = request;
    long millis = Math.max(options.timeout().toMillis(), extension.get().toMillis());
    return now.daemons().stream()
        .sorted()
        .map(daemon -> " " + daemon.word())
        .collect(
            Collectors.joining(
                "",
                "1 " + leaseId + " " + millis + " " + now.listenPort(),
                restarting ? " restart\n" : "\n"));
  }

  /** Returns whether a guard runs. */
  private boolean keepGuardRunning() throws IOException {
    if (guard != null && !guard.isAlive()) {
      guardObstacle = guard.describeEnd();
      guard = null;
    }
    if (guard == null && --untilRestart < 0) {
      untilRestart = restartPause;
      restartPause = Math.clamp(2L * restartPause, 1, RESTART_PAUSE_MAX);
      unread = 0;
      guard = GuardProcess.start(options.programs(), folderPath, leaseId);
    }
    return guard != null;
  }

  private void release() {
    try (SocketFolder _ = folder) {
      if (pipe != null) {
        if (restarting) {
          pipe.sendLast(line());
        }
        pipe.close();
      }
      if (guard != null) {
        guard.end();
      }
    } catch (IOException e) {
      LOG.debug("cannot close the lease", e);
    }
    folder = null;
    pipe = null;
    guard = null;
  }

  @Override
  public void closeForRestart() {
    restarting = true;
    close();
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    try {
      thread.join(CLOSE_TIME_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
