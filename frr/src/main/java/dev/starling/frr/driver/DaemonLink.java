package dev.starling.frr.driver;

import dev.starling.frr.commands.Differ;
import dev.starling.frr.daemon.Daemons;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.state.FrrState.DaemonState;
import dev.starling.frr.vty.Vty;
import dev.starling.frr.vty.VtyReplies;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the connection to one daemon. After any failure the daemon's configuration is unknown, so a
 * daemon that still runs is replaced by an empty one.
 */
final class DaemonLink {
  private static final Logger LOG = LoggerFactory.getLogger(DaemonLink.class);

  /** How long a start or an end may take. */
  private static final long TRANSITION_NANOS = 3_000_000_000L;

  private static final long QUICK_RETRY_NANOS = 10_000_000L;
  private static final long SLOW_RETRY_NANOS = 250_000_000L;

  private final Daemon daemon;
  private final Daemons daemons;
  private final Duration patience;
  private final Function<String, Differ> differs;
  private @Nullable Connection connection;
  private boolean wanted;

  /** Whether the running daemon must end before the next connection. */
  private boolean ending;

  private long expectedUntilNanos = System.nanoTime();
  private long sinceNanos;
  private long retryNanos;
  private String version = "";
  private String error = "";
  private long restarts;
  private long errors;

  /** Takes a source of differs, each for an empty daemon of the given version. */
  DaemonLink(Daemon daemon, Daemons daemons, Duration patience, Function<String, Differ> differs) {
    this.daemon = daemon;
    this.daemons = daemons;
    this.patience = patience;
    this.differs = differs;
  }

  Daemon daemon() {
    return daemon;
  }

  @Nullable Connection connection() {
    return connection;
  }

  boolean isWanted() {
    return wanted;
  }

  /** Whether the daemon is wanted and has been able to start. */
  boolean hasRun() {
    return wanted && !version.isEmpty();
  }

  boolean mayRun() {
    return wanted && !ending;
  }

  String version() {
    return version;
  }

  long errors() {
    return errors;
  }

  void want(boolean value) {
    if (value != wanted) {
      wanted = value;
      error = "";
      version = "";
      // A daemon that is wanted again at once may still be the old one.
      begin(ending || connection != null);
      disconnect();
    }
  }

  private void begin(boolean end) {
    ending = end;
    sinceNanos = System.nanoTime();
    retryNanos = sinceNanos;
  }

  /** Returns how long the thread may rest for this daemon. */
  long restNanos(long now) {
    return wanted && connection == null ? retryNanos - now : Long.MAX_VALUE;
  }

  /** Tries to connect, if that is due. The selector then wakes when the connection is lost. */
  void connect(Selector selector) {
    long now = System.nanoTime();
    if (restNanos(now) > 0) {
      return;
    }
    boolean late = now - sinceNanos > TRANSITION_NANOS;
    retryNanos = now + (late ? SLOW_RETRY_NANOS : QUICK_RETRY_NANOS);
    Vty vty;
    try {
      vty = Vty.connect(daemons.socket(daemon), patience);
    } catch (IOException e) {
      if (ending) {
        begin(false);
      } else if (late) {
        error = "cannot connect to " + daemons.socket(daemon) + ": " + e.getMessage();
      }
      return;
    }
    if (ending) {
      // Rarely, so that the backlog of a hung daemon does not fill and look like its end.
      retryNanos = now + SLOW_RETRY_NANOS;
      close(vty);
      if (late) {
        begin(false);
      }
      return;
    }
    try {
      adopt(vty, selector);
    } catch (IOException e) {
      close(vty);
      fail(e);
    }
  }

  private void adopt(Vty vty, Selector selector) throws IOException {
    Connection.require(vty, "enable");
    version = VtyReplies.version(Connection.require(vty, "show version"));
    if (!VtyReplies.isEmptyConfiguration(Connection.require(vty, "show running-config"))) {
      throw new IOException("it has a configuration from an earlier connection");
    }
    vty.watch(selector);
    connection = new Connection(vty, differs.apply(version), () -> errors++);
    error = "";
  }

  /** Notes that the guard is about to restart the daemon, which is then no failure. */
  void expectRestart() {
    if (connection != null) {
      expectedUntilNanos = System.nanoTime() + TRANSITION_NANOS;
    }
  }

  /** Gives up the connection, and has the daemon replaced if it still runs. */
  void fail(IOException cause) {
    boolean ended = cause instanceof EOFException;
    if (!ended || expectedUntilNanos - System.nanoTime() <= 0) {
      errors++;
      restarts += connection == null ? 0 : 1;
      error = daemon.word() + " failed: " + cause.getMessage();
    }
    // zebra has no routes of ours, and its end would restart the other daemons.
    begin(!ended && daemon != Daemon.ZEBRA);
    if (connection == null) {
      retryNanos += SLOW_RETRY_NANOS;
    }
    disconnect();
  }

  void disconnect() {
    if (connection != null) {
      close(connection.vty());
      connection = null;
    }
  }

  private void close(Vty vty) {
    try {
      vty.close();
    } catch (IOException e) {
      LOG.debug("cannot close the connection to {}", daemon.word(), e);
    }
  }

  DaemonState state() {
    String why =
        connection == null ? Objects.requireNonNullElse(daemons.obstacle(daemon), error) : "";
    return new DaemonState(daemon, connection != null, version, why, restarts);
  }
}
