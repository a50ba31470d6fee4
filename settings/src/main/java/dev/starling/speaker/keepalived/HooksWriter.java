package dev.starling.speaker.keepalived;

import dev.starling.speaker.keepalived.Instance.Notification;
import dev.starling.speaker.keepalived.Report.Kind;
import dev.starling.speaker.keepalived.Service.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the commands of a service. A {@code notify} script may promote or demote, so a move runs
 * it from {@code onClaim} or {@code onRelease}. {@code onStateChange} runs it for a standby's
 * changes.
 */
final class HooksWriter {
  private static final List<String> RELEASED = List.of("BACKUP", "FAULT", "STOP");

  private static final String FAULT_IS_BACKUP =
      "[ $STARLING_STATE = FAULT ] && STARLING_STATE=BACKUP";

  private final Service service;
  private final boolean demotes;
  private final boolean excludes;
  private final Report report;
  private final List<String> onStateChange = new ArrayList<>();

  /** The flags say whether the service has a check with that {@code onFailure}. */
  HooksWriter(Service service, boolean demotes, boolean excludes, Report report) {
    this.service = service;
    this.demotes = demotes;
    this.excludes = excludes;
    this.report = report;
  }

  /** Returns the lines, relative to the service's keys. {@code mail} is a shell command. */
  List<String> lines(@Nullable String mail) {
    List<String> lines = new ArrayList<>();
    hook("onClaim", List.of("MASTER"), lines);
    hook("onRelease", RELEASED, lines);
    List<Notification> all = service.members().stream().flatMap(m -> of(m).stream()).toList();
    all.forEach(this::reportTiming);
    if (mail != null) {
      onStateChange.add(mail);
    }
    if (!onStateChange.isEmpty()) {
      String argv = Text.yaml(shell(onStateChange));
      if (Validator.faultOf("onStateChange", argv) != null) {
        report.missing(
            service.lead().block(), "its scripts and mail are too long; fill in onStateChange");
        argv = Text.yaml(List.of(Script.PLACEHOLDER));
      }
      lines.add("onStateChange: " + argv);
    }
    Set<String> users = new HashSet<>();
    all.forEach(notification -> users.add(Objects.toString(notification.script().user(), "")));
    if (users.size() > 1) {
      note(Kind.MISSING, all, "the scripts run as different users; fill in one for all");
      lines.add("commandUser: " + Text.placeholder("user"));
    } else if (!all.isEmpty() && !users.contains("")) {
      lines.add("commandUser: " + Text.yaml(users.iterator().next()));
    }
    return lines;
  }

  private void reportTiming(Notification notification) {
    Place place = notification.directive().place();
    report.add(
        Kind.CHANGED,
        place,
        "the scripts of a move now run one at a time, and each script is killed after 30 s; raise"
            + " commandTimeout if one takes longer");
    if (!"MASTER".equals(notification.state())) {
      report.add(
          Kind.CHANGED,
          place,
          "a lost link gives BACKUP, and a host that recovers and claims at once skips BACKUP; make"
              + " sure that FAULT and BACKUP each demote the application");
    }
  }

  private void hook(String key, List<String> states, List<String> lines) {
    List<List<Notification>> byHost = new ArrayList<>();
    for (Member member : service.ranked()) {
      List<Notification> own =
          of(member).stream().filter(n -> n.state() == null || states.contains(n.state())).toList();
      if (!own.isEmpty()) {
        byHost.add(own);
      }
    }
    if (byHost.isEmpty()) {
      return;
    }
    List<Notification> all = byHost.stream().flatMap(List::stream).toList();
    boolean faultIsBackup = states.equals(RELEASED) && faultIsBackup(all);
    List<String> argv = argv(byHost.getFirst(), states, faultIsBackup);
    if (byHost.stream().map(HooksWriter::commands).distinct().count() > 1) {
      note(
          Kind.MISSING,
          all,
          "the scripts differ between the hosts; fill in " + key + " with one that suits all");
      argv = List.of(Script.PLACEHOLDER);
    } else if (Validator.faultOf(key, Text.yaml(argv)) != null) {
      note(Kind.MISSING, all, "it does not fit into one command; fill in " + key);
      argv = List.of(Script.PLACEHOLDER);
    } else if (byHost.size() < service.members().size()) {
      note(Kind.CHANGED, all, "only some hosts have it; it now runs on all, so install it there");
    }
    for (Notification each : all) {
      if (each.state() == null && each.type().equals("INSTANCE")) {
        report.changed(each.directive(), "its last argument, the priority, is now a constant");
      }
    }
    lines.add(key + ": " + Text.yaml(argv));
    if (states.equals(RELEASED) && argv.equals(List.of(Script.PLACEHOLDER))) {
      note(Kind.MISSING, all, "to run it for a standby's changes too, add it to onStateChange");
    } else if (states.equals(RELEASED)) {
      // If FAULT counts as BACKUP, a standby's check changes no state.
      addStandbyScripts(byHost.getFirst(), faultIsBackup ? List.of("STOP") : RELEASED);
    }
  }

  private void addStandbyScripts(List<Notification> notifications, List<String> states) {
    List<String> steps = steps(notifications, states);
    if (!steps.isEmpty()) {
      String unhandled = states.stream().map(it -> "false:" + it).collect(Collectors.joining("|"));
      onStateChange.add(
          "case $STARLING_HANDLED:$STARLING_STATE in %s) %s;; esac"
              .formatted(unhandled, String.join("; ", steps)));
    }
  }

  /** Starling's state is FAULT after any failed check, keepalived's BACKUP after a weighted one. */
  private boolean faultIsBackup(List<Notification> all) {
    if (!demotes && !excludes) {
      return false;
    }
    List<Notification> onFault = all.stream().filter(n -> "FAULT".equals(n.state())).toList();
    List<Notification> generic = all.stream().filter(n -> n.state() == null).toList();
    if (excludes && !(onFault.isEmpty() && generic.isEmpty())) {
      if (demotes) {
        note(Kind.CHANGED, all, "a failed weighted check now gives the state FAULT, not BACKUP");
      }
      return false;
    }
    if (excludes) {
      // Until its recovery the host would otherwise stay a primary beside its successor.
      List<Notification> onBackup = all.stream().filter(n -> "BACKUP".equals(n.state())).toList();
      note(Kind.CHANGED, onBackup, "it now runs when the owner's check fails, not on recovery");
      return !onBackup.isEmpty();
    }
    note(Kind.MISSING, onFault, "all checks have weights, so a failure runs notify_backup instead");
    return true;
  }

  private static List<Notification> of(Member member) {
    return member.instances().stream().flatMap(i -> i.notifications().stream()).toList();
  }

  private static Set<String> commands(List<Notification> notifications) {
    return notifications.stream()
        .map(each -> each.state() + " " + Text.shell(each.script().argv()))
        .collect(Collectors.toSet());
  }

  /** One program where that is enough, else a shell that selects by the state. */
  private static List<String> argv(
      List<Notification> notifications, List<String> states, boolean faultIsBackup) {
    if (notifications.stream().anyMatch(each -> each.script().isPlaceholder())) {
      return List.of(Script.PLACEHOLDER);
    }
    if (states.size() == 1 && notifications.size() == 1) {
      Notification only = notifications.getFirst();
      if (only.state() != null) {
        return only.script().argv();
      }
      if (!isShell(only)) {
        List<String> argv = new ArrayList<>(only.script().argv());
        argv.addAll(List.of(only.type(), only.name(), "MASTER", String.valueOf(only.priority())));
        return argv;
      }
    }
    List<String> steps = new ArrayList<>(faultIsBackup ? List.of(FAULT_IS_BACKUP) : List.of());
    steps.addAll(steps(notifications, states));
    return shell(steps);
  }

  private static List<String> shell(List<String> steps) {
    return List.of("/bin/sh", "-c", String.join("; ", steps));
  }

  /** Returns the shell commands that run the scripts for each of {@code states}. */
  private static List<String> steps(List<Notification> notifications, List<String> states) {
    Map<String, List<String>> statesByCommands = new LinkedHashMap<>();
    for (String state : states) {
      String commands =
          notifications.stream()
              .filter(each -> state.equals(each.state()))
              .map(each -> Text.shell(each.script().argv()))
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
            + Text.shell(List.of(notification.type(), notification.name()))
            + " $STARLING_STATE "
            + notification.priority();
    return isShell(notification)
        ? Text.shell(List.of(argv.getFirst(), "-c", argv.getLast() + arguments))
        : Text.shell(argv) + arguments;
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
