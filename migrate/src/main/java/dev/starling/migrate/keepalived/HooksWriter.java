package dev.starling.migrate.keepalived;

import dev.starling.membership.ShellWords;
import dev.starling.migrate.keepalived.ImportReport.Kind;
import dev.starling.migrate.keepalived.Instance.Notification;
import dev.starling.migrate.keepalived.KeepalivedService.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@code onStateChange} of a service, which runs all its scripts and sends its mail.
 * {@code onClaim} would keep a lone standby from serving where keepalived serves.
 */
final class HooksWriter {
  private static final List<String> STATES = List.of("MASTER", "BACKUP", "FAULT", "STOP");

  /** In keepalived a weighted check demotes a master, and changes no state of a backup. */
  private static final String ONLY_A_LINK_IS_A_FAULT =
      "case $STARLING_REASON:$STARLING_OLD_STATE:$STARLING_STATE in link-*) ;;"
          + " *:standby:FAULT|*:faulty:BACKUP) exit 0;; *:FAULT) STARLING_STATE=BACKUP;; esac";

  private static final String FAILED_OWNER_IS_BACKUP =
      "[ $STARLING_OLD_STATE:$STARLING_STATE = owner:FAULT ] && STARLING_STATE=BACKUP";

  /** keepalived ignores exit codes, so a standby's script often stops what does not run. */
  private static final String ONLY_MASTER_CAN_FAIL =
      "r=$?; [ $STARLING_STATE != MASTER ] || exit $r";

  private final KeepalivedService service;
  private final boolean demotes;
  private final boolean excludes;
  private final boolean balanced;
  private final ImportReport report;
  private final List<Notification> all;

  /** The first two flags say whether the service has a check with that {@code onFailure}. */
  HooksWriter(
      KeepalivedService service,
      boolean demotes,
      boolean excludes,
      boolean balanced,
      ImportReport report) {
    this.service = service;
    this.demotes = demotes;
    this.excludes = excludes;
    this.balanced = balanced;
    this.report = report;
    all = service.members().stream().flatMap(member -> of(member).stream()).toList();
  }

  /** Returns the lines, relative to the service's keys. {@code mail} is a shell command. */
  List<String> lines(@Nullable String mail) {
    if (all.isEmpty() && mail == null) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(List.of("onStateChange: " + Text.yaml(command(mail))));
    if (all.isEmpty()) {
      return lines;
    }
    all.forEach(this::reportDifferences);
    lines.add("commandTimeout: 10m  # keepalived had no limit");
    if (!balanced) {
      lines.add("probePorts: []  # the scripts may stop the application on a standby");
    }
    Set<String> users = new HashSet<>();
    all.forEach(notification -> users.add(Objects.toString(notification.script().user(), "")));
    if (users.size() > 1) {
      note(Kind.MISSING, all, "the scripts run as different users; fill in one for all");
      lines.add("commandUser: " + Text.placeholder("user"));
    } else if (!users.contains("")) {
      lines.add("commandUser: " + Text.yaml(users.iterator().next()));
    }
    return lines;
  }

  private void reportDifferences(Notification notification) {
    Place place = notification.directive().place();
    if (notification.state() == null || "MASTER".equals(notification.state())) {
      report.add(
          Kind.CHANGED,
          place,
          "if the script promotes something, such as a database or DRBD, move that to onClaim and"
              + " the demotion to onRelease; a lone standby then promotes only while its witness"
              + " answers, so the service stays down if the owner and the router fail together;"
              + " see docs/guides/keepalived.md#scripts");
      report.add(
          Kind.CHANGED,
          place,
          "a daemon that the script starts ends with the speaker, and the next speaker runs the"
              + " script again; start it with systemctl, so that it serves through a restart");
    }
    report.add(
        Kind.CHANGED,
        place,
        "the scripts of a service now run one at a time, so each must end; commandTimeout kills"
            + " one that does not");
    if (notification.state() == null && notification.type().equals("INSTANCE")) {
      report.changed(
          notification.directive(), "its last argument, the priority, is now a constant");
    }
  }

  private List<String> command(@Nullable String mail) {
    List<String> steps = all.isEmpty() ? List.of() : scripts();
    if (steps.contains(Script.PLACEHOLDER)) {
      return List.of(Script.PLACEHOLDER);
    }
    String text = String.join("; ", steps);
    if (mail != null) {
      // The mail keeps Starling's state, and a server that hangs must not hold up the next script.
      text = steps.isEmpty() ? mail : "(%s); s=$?; %s -m 10 && exit $s".formatted(text, mail);
    }
    List<String> argv = List.of("/bin/sh", "-c", text);
    if (Validator.faultOf("onStateChange", Text.yaml(argv)) != null) {
      report.missing(
          service.lead().block(), "its scripts and mail are too long; fill in onStateChange");
      return List.of(Script.PLACEHOLDER);
    }
    return argv;
  }

  /** Returns the shell commands for the scripts of all hosts, or a placeholder. */
  private List<String> scripts() {
    List<Notification> chosen = new ArrayList<>();
    boolean usable = true;
    for (String state : Stream.concat(STATES.stream(), Stream.of((String) null)).toList()) {
      List<List<Notification>> byHost =
          service.ranked().stream()
              .map(it -> of(it).stream().filter(n -> Objects.equals(state, n.state())).toList())
              .filter(own -> !own.isEmpty())
              .toList();
      List<Notification> same = byHost.stream().flatMap(List::stream).toList();
      if (byHost.stream().map(HooksWriter::commands).distinct().count() > 1) {
        note(
            Kind.MISSING,
            same,
            "the scripts differ between the hosts; fill in onStateChange with one that suits all");
        usable = false;
      } else if (byHost.size() < service.members().size()) {
        note(
            Kind.CHANGED, same, "only some hosts have it; it now runs on all, so install it there");
      }
      byHost.stream().findFirst().ifPresent(chosen::addAll);
    }
    List<String> steps = new ArrayList<>(faultRule());
    steps.addAll(steps(chosen));
    if (chosen.stream().anyMatch(each -> !"MASTER".equals(each.state()))) {
      steps.add(ONLY_MASTER_CAN_FAIL);
    }
    usable &= chosen.stream().noneMatch(each -> each.script().isPlaceholder());
    return usable ? steps : List.of(Script.PLACEHOLDER);
  }

  /** Starling's state is FAULT after any failed check, keepalived's BACKUP after a weighted one. */
  private List<String> faultRule() {
    if (!excludes) {
      return demotes ? List.of(ONLY_A_LINK_IS_A_FAULT) : List.of();
    }
    if (all.stream().anyMatch(each -> each.state() == null || "FAULT".equals(each.state()))) {
      if (demotes) {
        List<Notification> affected =
            all.stream()
                .filter(n -> n.state() == null || n.state().matches("FAULT|BACKUP"))
                .toList();
        note(
            Kind.CHANGED,
            affected,
            "a failed weighted check now gives the state FAULT, not BACKUP");
      }
      return List.of();
    }
    // Until its recovery the host would otherwise stay a primary beside its successor.
    List<Notification> onBackup = all.stream().filter(n -> "BACKUP".equals(n.state())).toList();
    note(Kind.CHANGED, onBackup, "it now also runs when the owner fails, not only on recovery");
    return onBackup.isEmpty() ? List.of() : List.of(FAILED_OWNER_IS_BACKUP);
  }

  private static List<Notification> of(Member member) {
    return member.instances().stream().flatMap(i -> i.notifications().stream()).toList();
  }

  private static Set<String> commands(List<Notification> notifications) {
    return notifications.stream()
        .map(each -> each.state() + " " + ShellWords.command(each.script().argv()))
        .collect(Collectors.toSet());
  }

  /** Returns the shell commands that run the scripts for the present state. */
  private static List<String> steps(List<Notification> notifications) {
    Map<String, List<String>> statesByCommands = new LinkedHashMap<>();
    for (String state : STATES) {
      String commands =
          notifications.stream()
              .filter(each -> state.equals(each.state()))
              .map(each -> ShellWords.command(each.script().argv()))
              .collect(Collectors.joining("; "));
      statesByCommands.computeIfAbsent(commands, _ -> new ArrayList<>()).add(state);
    }
    List<String> steps = new ArrayList<>();
    if (statesByCommands.size() == 1) {
      steps.addAll(statesByCommands.keySet());
      steps.remove("");
    } else {
      statesByCommands.remove("");
      StringBuilder select = new StringBuilder("case $STARLING_STATE in ");
      statesByCommands.forEach(
          (commands, when) ->
              select.append(String.join("|", when)).append(") ").append(commands).append(";; "));
      steps.add(select + "esac");
    }
    // keepalived starts the generic script after the one for the state.
    notifications.stream().filter(each -> each.state() == null).forEach(n -> steps.add(generic(n)));
    return steps;
  }

  private static String generic(Notification notification) {
    List<String> argv = notification.script().argv();
    String arguments =
        " "
            + ShellWords.command(List.of(notification.type(), notification.name()))
            + " $STARLING_STATE "
            + notification.priority();
    return isShell(notification)
        ? ShellWords.command(List.of(argv.getFirst(), "-c", argv.getLast() + arguments))
        : ShellWords.command(argv) + arguments;
  }

  /** Whether the import has put a shell around the line, so that arguments belong into it. */
  private static boolean isShell(Notification notification) {
    List<String> argv = notification.script().argv();
    return argv.size() == 3 && argv.getLast().equals(notification.directive().value().strip());
  }

  private void note(Kind kind, List<Notification> notifications, String text) {
    notifications.forEach(each -> report.add(kind, each.directive(), text));
  }
}
