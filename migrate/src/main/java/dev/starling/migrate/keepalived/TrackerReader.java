package dev.starling.migrate.keepalived;

import dev.starling.membership.ShellWords;
import dev.starling.migrate.keepalived.Tracker.Probe;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Reads {@code track_script}, {@code track_process} and {@code track_interface} of one host. */
final class TrackerReader {
  /** keepalived hears of processes and links from the kernel; a check must poll. */
  private static final long POLL_MILLIS = 500;

  private static final long POLL_TIMEOUT_MILLIS = 3_000;
  private static final int WEIGHT_MAX = 254;
  private static final int COUNT_MAX = 1_000;

  private final ImportReport report;
  private final @Nullable String defaultUser;
  private final BiFunction<Directive, String, String> linkNames;
  private final Map<String, Directive> definitions = new HashMap<>();
  private final Map<Directive, Integer> positions = new HashMap<>();

  TrackerReader(
      Directive root,
      @Nullable String defaultUser,
      BiFunction<Directive, String, String> linkNames,
      ImportReport report) {
    this.linkNames = linkNames;
    this.report = report;
    this.defaultUser = defaultUser;
    root.children().forEach(d -> definitions.putIfAbsent(d.keyword() + " " + d.value(), d));
    root.children().forEach(d -> positions.put(d, positions.size()));
  }

  /** The trackers of an instance or a sync group. */
  List<Tracker> read(Directive block) {
    List<Tracker> trackers = new ArrayList<>();
    for (Directive entry : block.entries("track_script")) {
      Directive definition = definition("vrrp_script", entry, block);
      add(trackers, entry, definition, definition == null ? null : script(definition));
    }
    for (Directive entry : block.entries("track_process")) {
      Directive definition = definition("vrrp_track_process", entry, block);
      add(trackers, entry, definition, definition == null ? null : process(definition));
    }
    for (Directive entry : block.entries("track_interface")) {
      Tracker link = link(entry, linkNames.apply(entry, entry.keyword()));
      trackers.add(weighted(link, entry, entry.arguments()));
    }
    return trackers;
  }

  /** Drivers without carrier detection report "unknown", which keepalived counts as up. */
  static Tracker link(Directive entry, String name) {
    // A placeholder must be a whole argument, or 'starling check' would not see it.
    List<String> argv =
        Text.isTemplate(name)
            ? List.of("/bin/sh", "-c", "grep -qxE 'up|unknown' /sys/class/net/$0/operstate", name)
            : List.of("grep", "-qxE", "up|unknown", "/sys/class/net/" + name + "/operstate");
    return new Tracker(entry, linkCheckName(name), polled(argv, 0, 0), 0, false);
  }

  static String linkCheckName(String link) {
    return "link " + link.replace("<FILL-IN-", "<");
  }

  private @Nullable Directive definition(String keyword, Directive entry, Directive block) {
    Directive definition = definitions.get(keyword + " " + entry.keyword());
    if (definition == null) {
      report.missing(
          entry, "no " + keyword + " has this name, so keepalived ignores it; add the check");
    } else {
      definition.markRead();
      if (positions.getOrDefault(definition, 0) > positions.getOrDefault(block, 0)) {
        report.changed(
            entry,
            "keepalived ignores a check that is defined after its use; it now counts, so test it"
                + " or remove it");
      }
    }
    return definition;
  }

  private void add(
      List<Tracker> trackers,
      Directive entry,
      @Nullable Directive definition,
      @Nullable Probe probe) {
    if (definition == null || probe == null) {
      return;
    }
    Tracker tracker = new Tracker(entry, entry.keyword(), probe, 0, false);
    Directive weight = definition.last(report, "weight");
    if (weight != null) {
      tracker = weighted(tracker, weight, weight.words());
    }
    trackers.add(weighted(tracker, entry, entry.arguments()));
  }

  /** Applies the words {@code weight N [reverse|noreverse]}. */
  private Tracker weighted(Tracker tracker, Directive directive, List<String> words) {
    int weight = tracker.weight();
    boolean reverse = tracker.reverse();
    for (Iterator<String> word = words.iterator(); word.hasNext(); ) {
      switch (word.next()) {
        case "weight" -> {
          String number = word.hasNext() ? word.next() : "";
          weight = directive.integerOf(report, number, -WEIGHT_MAX, WEIGHT_MAX, weight);
        }
        case "reverse" -> reverse = true;
        case "noreverse" -> reverse = false;
        default ->
            report.missing(
                directive, "only weight and reverse may follow; write one entry per line");
      }
    }
    return new Tracker(tracker.entry(), tracker.name(), tracker.probe(), weight, reverse);
  }

  private @Nullable Probe script(Directive definition) {
    Directive command = definition.single(report, "script");
    if (command == null) {
      report.missing(definition, "it has no script, so keepalived ignores it; add the check");
      return null;
    }
    Directive user = definition.last(report, "user");
    Script script =
        Script.of(
            command,
            user == null ? defaultUser : Script.user(user.arguments(), user, report),
            report);
    long interval = definition.millis(report, "interval", 1_000);
    interval = within(definition, "interval", interval == 0 ? 1_000 : interval, 50, 3_600_000);
    long timeout = definition.millis(report, "timeout", interval);
    timeout = within(definition, "timeout", timeout == 0 ? interval : timeout, 10, 600_000);
    int rise = definition.integer(report, "rise", 1, COUNT_MAX, 1);
    int fall = definition.integer(report, "fall", 1, COUNT_MAX, 1);
    if (rise > 1) {
      for (Directive line : definition.all("init_fail")) {
        report.changed(line, "at the start one pass is now enough, whatever rise says");
      }
    }
    return script == null ? null : new Probe(script, interval, timeout, rise, fall);
  }

  private long within(Directive definition, String what, long millis, long min, long max) {
    long allowed = Math.clamp(millis, min, max);
    if (allowed != millis) {
      report.changed(
          definition, "its " + what + " became Starling's limit, " + Text.duration(allowed));
    }
    return allowed;
  }

  private @Nullable Probe process(Directive definition) {
    Directive process = definition.last(report, "process");
    if (process == null || process.value().isEmpty()) {
      report.missing(definition, "it has no process, so keepalived ignores it; add the check");
      return null;
    }
    List<String> argv = counted(definition, pgrep(definition, process.arguments()));
    if (process.arguments().stream().anyMatch(Text::isTemplate)
        || process.value().startsWith("-")
        || Validator.faultOf("onClaim", Text.yaml(argv)) != null) {
      report.missing(process, "it has a template variable or no usable name; fill in the command");
      argv = List.of(Script.PLACEHOLDER);
    }
    long delay = definition.millis(report, "delay", 0);
    return polled(
        argv,
        definition.millis(report, "fork_delay", delay),
        definition.millis(report, "terminate_delay", delay));
  }

  private List<String> pgrep(Directive definition, List<String> words) {
    Directive match = definition.single(report, "param_match");
    boolean full = !definition.all("full_command").isEmpty();
    if (!full && match == null && words.size() == 1) {
      return Script.processNamed(words.getFirst());
    }
    String end =
        switch (match == null ? "" : match.value()) {
          case "initial" -> words.size() == 1 ? "$" : "";
          case "partial" -> words.size() == 1 ? "$" : "( |$)";
          default -> match == null && words.size() == 1 ? "( |$)" : "$";
        };
    return List.of("pgrep", "-f", "^" + Text.regex(String.join(" ", words)) + end);
  }

  private List<String> counted(Directive definition, List<String> pgrep) {
    int most = definition.integer(report, "quorum_max", 0, Integer.MAX_VALUE, Integer.MAX_VALUE);
    int least = Math.min(most, definition.integer(report, "quorum", 1, Integer.MAX_VALUE, 1));
    if (least == 1 && most == Integer.MAX_VALUE) {
      return pgrep;
    }
    String test = "n=$(" + ShellWords.command(pgrep) + " | wc -l); [ $n -ge " + least + " ]";
    return List.of(
        "/bin/sh", "-c", most == Integer.MAX_VALUE ? test : test + " && [ $n -le " + most + " ]");
  }

  private static Probe polled(List<String> argv, long riseDelay, long fallDelay) {
    return new Probe(
        new Script(argv, null), POLL_MILLIS, POLL_TIMEOUT_MILLIS, runs(riseDelay), runs(fallDelay));
  }

  private static int runs(long delay) {
    return (int) Math.min(COUNT_MAX, 1 + Math.ceilDiv(delay, POLL_MILLIS));
  }
}
