package dev.starling.status.node;

import dev.starling.core.health.Penalty;
import dev.starling.core.health.PrivateText;
import dev.starling.core.json.JsonField;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of all health checks and commands. */
public record ApplicationStatus(
    @JsonField.OmitEmpty List<Check> checks, @JsonField.OmitEmpty List<Command> commands) {

  /** The command that has problems of its own. */
  public static final String ROUTE_COMMAND = "routeCommand";

  /** The command that switches a peer off. It has no service, and its reason is that peer. */
  public static final String FENCE_COMMAND = "fenceCommand";

  /** The command that reports each change of state. */
  public static final String ON_STATE_CHANGE = "onStateChange";

  /** The command that tells a primary's application whether it is the only copy. */
  public static final String ON_STANDBY_CHANGE = "onStandbyChange";

  /** The state of a check with {@code selects}, on a host in another role. */
  public static final String UNSELECTED = "unselected";

  /** The results of a role check. */
  public static final String PRIMARY = "primary";

  public static final String REPLICA = "replica";

  public static final String UNKNOWN_ROLE = "unknown";

  /** The state of a check with {@code when: standby} that fails, as it does on every primary. */
  public static final String NO_STANDBY = "no-standby";

  /** The built-in webhook, which the status lists as a command. */
  public static final String WEBHOOK = "webhook";

  /** The commands that only report, and give the application no role. */
  public static final List<String> REPORTS = List.of(ON_STATE_CHANGE, ON_STANDBY_CHANGE, WEBHOOK);

  /** The status of a speaker that has neither. */
  public static final ApplicationStatus NONE = new ApplicationStatus(List.of(), List.of());

  /** Returns for each service with checks whether more than minor ones fail. */
  Map<String, Boolean> downByService() {
    Map<String, Long> sums = new TreeMap<>();
    checks.forEach(it -> sums.merge(it.service(), it.isFailing() ? it.penalty() : 0, Long::sum));
    Map<String, Boolean> down = new TreeMap<>();
    sums.forEach((service, sum) -> down.put(service, sum >= ServiceHealth.FULL_WEIGHT));
    return down;
  }

  /** Returns the role of each service with role checks. It is a primary only if all say so. */
  public Map<String, String> roles() {
    Map<String, String> roles = new TreeMap<>();
    checks.stream()
        .filter(it -> !it.role().isEmpty())
        .forEach(it -> roles.merge(it.service(), it.role(), (a, b) -> a.equals(PRIMARY) ? b : a));
    return roles;
  }

  /** Returns the failures of each service's latest claim or release, and of its latest report. */
  public List<Problem> failedCommands() {
    Map<String, Command> latest = new TreeMap<>();
    commands.stream()
        .filter(each -> !each.state().equals("not-run") && !each.command().equals(ROUTE_COMMAND))
        .filter(each -> !REPORTS.contains(each.command()) && !each.isFence())
        .forEach(
            each ->
                latest.merge(
                    each.service(), each, (a, b) -> b.sinceNanos() - a.sinceNanos() > 0 ? b : a));
    Stream<Problem> ofServices =
        Stream.concat(
                latest.values().stream(),
                commands.stream().filter(each -> REPORTS.contains(each.command()) && each.failed()))
            .filter(each -> each.state().equals("failed"))
            .map(ApplicationStatus::failure);
    Stream<Problem> ofFence =
        commands.stream()
            .filter(each -> each.isFence() && each.failed())
            .map(ApplicationStatus::fenceFailure);
    return Stream.concat(ofServices, ofFence).toList();
  }

  /**
   * Returns a problem for each webhook that has lately dropped a message, even if it works again.
   */
  public List<Problem> droppedMessages() {
    return commands.stream().filter(Command::droppedLately).map(ApplicationStatus::drop).toList();
  }

  private static Problem drop(Command webhook) {
    return ProblemCode.WEBHOOK_DROPPED.of(
        "The webhook of %s has dropped messages, %s since the speaker's start, so nobody may know of those changes."
            .formatted(webhook.service(), webhook.dropped()),
        "The log of that node has each message, and why it was dropped. This warning ends 10"
            + " minutes after the last one.");
  }

  private static Problem fenceFailure(Command failed) {
    return ProblemCode.COMMAND_FAILED.of(
        "The fenceCommand for %s failed, so that host may still run.".formatted(failed.reason()),
        "`starling status` on the node that ran it shows the error. Correct it; the speaker"
            + " retries, and this warning ends 10 minutes after the last failure.");
  }

  private static Problem failure(Command failed) {
    boolean report = REPORTS.contains(failed.command());
    return ProblemCode.COMMAND_FAILED.of(
        "The command %s of %s failed, so %s."
            .formatted(
                failed.command(),
                failed.service(),
                switch (failed.command()) {
                  case WEBHOOK -> "a message may not have arrived";
                  case ON_STATE_CHANGE -> "a change of state may have had no effect";
                  case ON_STANDBY_CHANGE -> "commits may wait, or the standby stays unfit";
                  default -> "the application may be in the wrong role";
                }),
        "`starling status` on that node shows the error. Correct it; "
            + (report
                ? "the speaker retries, and this warning ends 10 minutes after the last failure."
                : "a restart of the speaker runs the command again."));
  }

  /**
   * One health check of one service.
   *
   * @param state untested, passing, failing, replica, unselected, standby, starting or no-standby
   * @param good whether that state is no fault
   * @param role primary, replica or unknown for a role check, else empty
   * @param onFailure exclude or demote; none with {@code when: standby}
   * @param penalty the points of its {@link Penalty}
   * @param lastErrorAgoMillis -1 if no run has failed
   */
  public record Check(
      String service,
      String name,
      String state,
      @JsonField.Ignore boolean good,
      @JsonField.OmitEmpty String role,
      long ageMillis,
      String onFailure,
      @JsonField.Ignore long penalty,
      long passes,
      long failures,
      long tookMillis,
      @JsonField.Ignore long tookNanos,
      PrivateText lastError,
      long lastErrorAgoMillis) {

    public boolean isFailing() {
      return state.equals("failing");
    }

    /** Whether the application has answered that this host lacks the role. */
    public boolean isDeclined() {
      return state.equals(REPLICA) || state.equals(UNSELECTED);
    }
  }

  /**
   * The runs of one command of one service.
   *
   * @param state not-run, running, succeeded or failed
   * @param reason why the last run started
   * @param failed whether the last finished run failed; for a report or a fence only for ten
   *     minutes
   * @param dropped the messages that a webhook has dropped; null before the first
   * @param droppedLately whether the last of them was dropped within ten minutes
   */
  public record Command(
      String service,
      String command,
      String state,
      long ageMillis,
      @JsonField.Ignore long sinceNanos,
      String reason,
      long successes,
      long failures,
      @JsonField.Ignore boolean failed,
      PrivateText error,
      @JsonField.OmitNull @Nullable Long dropped,
      @JsonField.Ignore boolean droppedLately) {

    private boolean isFence() {
      return command.equals(FENCE_COMMAND);
    }
  }
}
