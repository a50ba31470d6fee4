package dev.starling.core.step.problems;

import dev.starling.core.json.JsonField;
import java.util.List;

/**
 * A diagnosis that holds now, for the log, the status and the metrics. It changes no decision.
 *
 * @param cause a stable snake_case word, such as {@code clock_offset}
 * @param peer the name or address of the other host; empty if the problem is this host's alone
 * @param message one sentence that says what is wrong; it should not contain a running age
 * @param remedy one sentence that says what the operator should do
 * @param ips the first 16 service IPs that are affected, if the source knows them
 * @param service the service whose promotion or demotion is in trouble; otherwise empty
 */
public record Problem(
    String cause,
    String peer,
    String message,
    String remedy,
    @JsonField.OmitEmpty List<String> ips,
    @JsonField.OmitEmpty String service) {
  private static final int IPS_MAX = 16;

  public Problem {
    ips = List.copyOf(ips.subList(0, Math.min(ips.size(), IPS_MAX)));
  }

  public Problem(String cause, String peer, String message, String remedy) {
    this(cause, peer, message, remedy, List.of());
  }

  public Problem(String cause, String peer, String message, String remedy, List<String> ips) {
    this(cause, peer, message, remedy, ips, "");
  }

  public Problem withService(String name) {
    return new Problem(cause, peer, message, remedy, ips, name);
  }

  /** Whether this is a problem of that kind. {@code ProblemCatalog} finds the kind of any. */
  public boolean is(ProblemKind kind) {
    return cause.equals(kind.word());
  }

  /** Whether the problem concerns drains or resets; also for an unknown code. */
  public boolean concernsConnections() {
    return cause.startsWith("connections_");
  }
}
