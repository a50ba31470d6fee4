package dev.starling.speaker.config.health;

import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.Setting.Kind;
import dev.starling.speaker.core.placement.ServiceHealth;
import java.util.List;

/** The rows of the settings table for health checks and commands. */
public final class HealthSettings {
  /** The most distinct tests in one file. Each takes a thread. */
  public static final int TESTS_MAX = 64;

  static final String PREFIX = "services[].checks[].";

  private static final int PATH_MAX = 4_096;
  private static final int ARGUMENTS_MAX = 64;
  private static final int COUNT_MAX = 1_000;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final long TIMEOUT_MILLIS_MAX = 600_000;

  static final Setting CHECKS =
      row("services[].checks", Kind.SECTIONS, "none", 0, 16)
          .saying(
              "[Health checks](../guides/health-checks.md) that each node runs."
                  + " A check has one of `tcp`,"
                  + " `http` and `exec`. At most "
                  + TESTS_MAX
                  + " different checks in all services together.");
  static final Setting TCP =
      row(PREFIX + "tcp", Kind.TEXT, "none", 1, 64)
          .saying(
              "Port on loopback, or `host:port`, that must accept a connection. The host is an IP"
                  + " address, `localhost`, or `bind` for this node's address.");
  static final Setting HTTP =
      row(PREFIX + "http", Kind.TEXT, "none", 1, 2_048)
          .saying("`http` or `https` URL that must answer a GET request. Hosts as for `tcp`.");
  static final Setting EXEC =
      row(PREFIX + "exec", Kind.ARGUMENTS, "none", 1, ARGUMENTS_MAX)
          .saying("Program that must exit with code 0, and its arguments.");
  static final Setting NAME =
      row(PREFIX + "name", Kind.NAME, "the kind and the target", 1, 100)
          .saying("Name of the check in status, metrics and log.");
  static final Setting INTERVAL =
      duration(PREFIX + "interval", "500ms", "`500ms`", 50, HOUR_MILLIS)
          .saying("Time from the start of one run to the start of the next. Runs never overlap.");
  static final Setting TIMEOUT =
      duration(PREFIX + "timeout", "1s", "`1s`, or `3s` for `exec`", 10, TIMEOUT_MILLIS_MAX)
          .saying("Time after which a run fails.");
  static final Setting RISE =
      row(PREFIX + "rise", Kind.INTEGER, "`2`", 1, COUNT_MAX)
          .saying("Consecutive passes that make a failing check pass.");
  static final Setting FALL =
      row(
              PREFIX + "fall",
              Kind.INTEGER,
              "`1` for a refused connection or an exit code, else `3`",
              1,
              COUNT_MAX)
          .saying("Consecutive failures that make a passing check fail.");
  static final Setting ON_FAILURE =
      row(PREFIX + "onFailure", Kind.FAILURE_ACTION, "`demote`", 0, 0)
          .saying(
              "`demote` ranks the node after all healthy nodes. `exclude` never lets it own the"
                  + " IPs.");
  static final Setting WEIGHT =
      row(PREFIX + "weight", Kind.INTEGER, "`255`", 1, ServiceHealth.FULL_WEIGHT)
          .saying(
              "For `demote`: if no node is healthy, the one whose failing checks"
                  + " [weigh least](../guides/health-checks.md#weights) comes first.");
  static final Setting WHEN =
      row(PREFIX + "when", Kind.CHECK_SCOPE, "`always`", 0, 0)
          .saying(
              "`owner` runs the check"
                  + " [only on the owner](../guides/health-checks.md#only-on-the-owner), for"
                  + " an application that `onClaim` starts.");
  static final Setting STARTUP =
      duration(PREFIX + "startup", "30s", "`30s`", 100, HOUR_MILLIS)
          .saying("For `when: owner`: time after the end of `onClaim` for the first pass.");
  static final Setting BACKOFF =
      duration(PREFIX + "backoff", "30s", "`30s`", 1_000, HOUR_MILLIS)
          .saying(
              "For `when: owner`: how long a failure counts after the node has lost the IPs. It"
                  + " doubles with each repeat, at most five times.");
  static final Setting STATUS =
      row(PREFIX + "status", Kind.STATUS_CODES, "`200-399`", 1, 16)
          .saying("For `http`: the codes that pass, such as `[200-299, 401]`.");
  static final Setting HOST =
      row(PREFIX + "host", Kind.TEXT, "the host of the URL", 1, 260)
          .saying("For `http`: the Host header, and the server name for TLS.");
  static final Setting VERIFY =
      row(PREFIX + "verify", Kind.FLAG, "`true` with `caFile`, else `false`", 0, 0)
          .saying("For `https`: whether the server's certificate and name are verified.");
  static final Setting CA_FILE =
      row(PREFIX + "caFile", Kind.TEXT, "the Java runtime's CAs", 1, PATH_MAX)
          .saying("For `https`: PEM file of the trusted CAs.");
  static final Setting CERT_FILE =
      row(PREFIX + "certFile", Kind.TEXT, "none", 1, PATH_MAX)
          .saying("For `https`: PEM file of the client certificate and its chain.");
  static final Setting KEY_FILE =
      row(PREFIX + "keyFile", Kind.TEXT, "`certFile`", 1, PATH_MAX)
          .saying("For `https`: PEM file of the client certificate's private key.");
  static final Setting USER =
      row(PREFIX + "user", Kind.NAME, "the speaker's user", 1, 65)
          .saying("For `exec`: `user` or `user:group` to run as. The speaker must run as root.");
  public static final Setting ON_CLAIM =
      row("services[].onClaim", Kind.ARGUMENTS, "none", 1, ARGUMENTS_MAX)
          .saying(
              "[Command](../guides/commands.md) that runs after this node has claimed"
                  + " IPs of the service.");
  public static final Setting ON_RELEASE =
      row("services[].onRelease", Kind.ARGUMENTS, "none", 1, ARGUMENTS_MAX)
          .saying("Command that runs after this node has released them, or starts as a standby.");
  static final Setting COMMAND_TIMEOUT =
      duration("services[].commandTimeout", "30s", "`30s`", 100, TIMEOUT_MILLIS_MAX)
          .saying("Time after which `onClaim` or `onRelease` is killed.");
  static final Setting COMMAND_USER =
      row("services[].commandUser", Kind.NAME, "the speaker's user", 1, 65)
          .saying("`user` or `user:group` that runs both commands. The speaker must run as root.");

  /** The rows, in the order of the table. */
  public static final List<Setting> ALL =
      List.of(
          CHECKS,
          TCP,
          HTTP,
          EXEC,
          NAME,
          INTERVAL,
          TIMEOUT,
          RISE,
          FALL,
          ON_FAILURE,
          WEIGHT,
          WHEN,
          STARTUP,
          BACKOFF,
          STATUS,
          HOST,
          VERIFY,
          CA_FILE,
          CERT_FILE,
          KEY_FILE,
          USER,
          ON_CLAIM,
          ON_RELEASE,
          COMMAND_TIMEOUT,
          COMMAND_USER);

  private HealthSettings() {}

  private static Draft row(String key, Kind kind, String fallback, long min, long max) {
    return doc -> new Setting(key, kind, null, fallback, min, max, true, doc);
  }

  private static Draft duration(String key, String example, String fallback, long min, long max) {
    return doc -> new Setting(key, Kind.DURATION, example, fallback, min, max, true, doc);
  }

  /** A setting that lacks its description. */
  private interface Draft {
    Setting saying(String doc);
  }
}
