package dev.starling.speaker.apps.health;

import dev.starling.core.health.CheckResult;
import dev.starling.settings.config.health.Check;
import dev.starling.settings.config.health.CheckProbe;
import dev.starling.settings.config.health.Program;
import dev.starling.speaker.apps.exec.Exit;
import dev.starling.speaker.apps.exec.RepeatedProgram;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;

/** Runs one health check, on one thread at a time. */
interface CheckProber {
  /** Runs the check once, and returns within its timeout. */
  CheckResult run() throws InterruptedException;

  /**
   * Creates the prober of a test.
   *
   * @param bind this node's address
   * @param settingsFile the file at whose folder relative paths start
   */
  static CheckProber of(Check.Test test, InetAddress bind, Path settingsFile) {
    Duration timeout = test.timeout();
    return switch (test.probe()) {
      case CheckProbe.Tcp tcp -> {
        Dialer dialer = new Dialer(tcp.endpoint(), bind);
        yield () -> dialer.call(timeout, _ -> CheckResult.PASSED);
      }
      case CheckProbe.Http http ->
          new HttpProber(
              http, new Dialer(http.endpoint(), bind), timeout, settingsFile, test.asksForRole());
      case CheckProbe.Dns dns -> new DnsProber(dns, new Dialer(dns.server(), bind), timeout);
      case CheckProbe.Exec(Program program) -> {
        var repeated = new RepeatedProgram(program, timeout);
        yield () -> result(repeated.run(), test.asksForRole());
      }
    };
  }

  private static CheckResult result(Exit exit, boolean role) {
    return switch (exit.kind()) {
      case SUCCESS -> CheckResult.PASSED;
      case EXIT_CODE ->
          role && exit.code() == 1
              ? CheckResult.REPLICA
              : new CheckResult(CheckResult.Kind.DOWN, exit.error());
      case TIMEOUT, ABORTED, STARVED, WITHDRAWN -> CheckResult.failed(exit.error());
    };
  }
}
