package dev.starling.migrate.keepalived;

import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.membership.ShellWords;
import dev.starling.migrate.keepalived.ImportReport.Kind;
import dev.starling.migrate.keepalived.Instance.Vip;
import dev.starling.migrate.keepalived.KeepalivedService.Member;
import dev.starling.migrate.keepalived.Tracker.Probe;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the {@code checks} of a service, and decides what each weight means. */
final class ChecksWriter {
  private final KeepalivedService service;
  private final boolean allFiles;
  private final ImportReport report;
  private final Map<Directive, ScriptText> scripts;

  /** The applications that a master starts and a backup stops. */
  private final Set<String> ownerUnits;

  /** By name: the weight of each check that demotes. */
  private final Map<String, Integer> weights = new HashMap<>();

  private final boolean smallWeightsAddUp;
  private boolean excludes;
  private boolean testsOwner;
  private int count;

  /** {@code allFiles} is false if the priority of some host is unknown. */
  ChecksWriter(KeepalivedService service, boolean allFiles, ImportReport report) {
    this.service = service;
    this.allFiles = allFiles;
    this.report = report;
    scripts = service.scripts();
    ownerUnits = units("MASTER", "start", "restart");
    ownerUnits.retainAll(units("BACKUP", "stop"));
    smallWeightsAddUp = smallWeightsAddUp(service.ranked());
  }

  private Set<String> units(String state, String... verbs) {
    return service.instances().stream()
        .flatMap(instance -> instance.notifications().stream())
        .filter(each -> each.state() == null || state.equals(each.state()))
        .flatMap(
            each -> Objects.requireNonNull(scripts.get(each.directive())).units(verbs).stream())
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the elements of {@code checks}, relative to the service's keys. */
  List<String> lines(Set<String> links) {
    Map<String, Map<Integer, Tracker>> byName = new LinkedHashMap<>();
    for (Member member : service.ranked()) {
      for (Tracker tracker : Stream.concat(member.trackers().stream(), ownLinks(member)).toList()) {
        byName
            .computeIfAbsent(tracker.name(), _ -> new LinkedHashMap<>())
            .merge(member.host().number(), tracker, (a, b) -> b.weight() == 0 ? b : a);
      }
    }
    List<String> lines = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (Map<Integer, Tracker> byHost : byName.values()) {
      if (!isOwnLink(byHost, links)) {
        lines.addAll(check(byHost, names));
      }
    }
    if (allFiles) {
      compareSums();
    }
    return lines;
  }

  /** Returns the elements of {@code checks} for the keys of some checks. */
  static List<String> elements(Collection<List<String>> checks) {
    List<String> lines = new ArrayList<>();
    for (List<String> keys : checks) {
      lines.add("  - " + keys.getFirst());
      keys.stream().skip(1).forEach(key -> lines.add("    " + key));
    }
    return lines;
  }

  /** Returns {@code checks} with these elements, some of which may be commented out. */
  static List<String> section(List<String> elements) {
    List<String> lines = new ArrayList<>(elements);
    if (!lines.isEmpty()) {
      boolean active = lines.stream().anyMatch(line -> !line.startsWith("#"));
      lines.addFirst(active ? "checks:" : "# checks:");
    }
    return lines;
  }

  /** Whether {@link #lines} has written a check that demotes. */
  boolean demotes() {
    return !weights.isEmpty();
  }

  /** Whether {@link #lines} has written a check that excludes. */
  boolean excludes() {
    return excludes;
  }

  /** Whether {@link #lines} has written a check with {@code when: owner}. */
  boolean testsOwner() {
    return testsOwner;
  }

  /** How many checks {@link #lines} has written that are not commented out. */
  int count() {
    return count;
  }

  /** keepalived needs all links of an instance or a sync group, also one without an IP. */
  private static Stream<Tracker> ownLinks(Member member) {
    Map<String, Tracker> links = new LinkedHashMap<>();
    for (Instance instance : member.instances()) {
      for (Vip vip : instance.vips()) {
        if (vip.link() != null) {
          links.putIfAbsent(vip.link(), TrackerReader.link(vip.entry(), vip.link()));
        }
      }
      if (instance.link() != null) {
        links.putIfAbsent(instance.link(), TrackerReader.link(instance.block(), instance.link()));
      }
    }
    return links.size() > 1 ? links.values().stream() : Stream.empty();
  }

  private boolean isOwnLink(Map<Integer, Tracker> byHost, Set<String> links) {
    for (Member member : service.members()) {
      Tracker tracker = byHost.get(member.host().number());
      if (tracker != null
          && (tracker.reverse()
              || ownLinks(member).findAny().isPresent()
              || links.stream()
                  .map(TrackerReader::linkCheckName)
                  .noneMatch(tracker.name()::equals))) {
        return false;
      }
    }
    for (Tracker tracker : byHost.values()) {
      report.add(Kind.NEEDLESS, tracker.entry(), "Starling watches the service's own interface");
    }
    return true;
  }

  private List<String> check(Map<Integer, Tracker> byHost, Set<String> names) {
    Collection<Tracker> all = byHost.values();
    Tracker first = all.iterator().next();
    Probe probe = first.probe();
    List<String> argv = probe.script().argv();
    if (all.stream().anyMatch(t -> !t.probe().script().argv().equals(probe.script().argv()))) {
      note(Kind.MISSING, all, "its command differs between the hosts; fill in one that suits all");
      argv = List.of(Script.PLACEHOLDER);
    } else if (all.stream()
        .anyMatch(
            t ->
                !t.probe().equals(probe)
                    || t.reverse() != first.reverse()
                    || t.weight() != first.weight())) {
      note(Kind.CHANGED, all, "the hosts differ in its options; the preferred host's are used");
    }
    boolean everywhere = all.size() == service.members().size();
    if (!everywhere) {
      note(
          Kind.CHANGED,
          all,
          "only some hosts track it; it now runs on all, and a failure only demotes a host");
    }
    boolean exclude = everywhere && all.stream().allMatch(tracker -> tracker.weight() == 0);
    boolean active = exclude || moves(byHost);
    excludes |= exclude;
    count += active ? 1 : 0;

    List<String> lines = new ArrayList<>();
    lines.add("  - name: " + Text.yaml(SettingsWriter.unusedName(first.name(), "check", names)));
    lines.addAll(keys(argv, first));
    lines.add("    onFailure: " + (exclude ? "exclude" : "demote"));
    if (!exclude && first.weight() != 0) {
      lines.add("    weight: " + Math.abs(first.weight()));
    }
    if (active && !exclude) {
      weights.put(
          first.name(), first.weight() == 0 ? ServiceHealth.FULL_WEIGHT : Math.abs(first.weight()));
    }
    if (active && isForOwner(all)) {
      lines.add("    when: owner");
      testsOwner = true;
    }
    if (!active) {
      lines.replaceAll(line -> "# " + line);
      lines.addFirst("# With weight " + first.weight() + " this check alone never moved the IPs.");
    }
    return lines;
  }

  private boolean isForOwner(Collection<Tracker> all) {
    Tracker first = all.iterator().next();
    ScriptText text = scripts.get(first.entry());
    if (ownerUnits.isEmpty() || text == null || first.reverse() || first.isLink()) {
      return false;
    }
    boolean tested = text.names(ownerUnits);
    note(
        Kind.CHANGED,
        all,
        tested
            ? "it tests what only the master runs, so it has when: owner; a backup now counts as"
                + " healthy, and failback defaults to never"
            : "a backup stops an application; add when: owner if the check tests that one");
    return tested;
  }

  /** What each weighted tracker takes off a host's priority, by name. */
  private static Map<String, Integer> losses(Member member) {
    Map<String, Integer> losses = new LinkedHashMap<>();
    member.trackers().forEach(each -> losses.putIfAbsent(each.name(), Math.abs(each.weight())));
    losses.values().removeIf(loss -> loss == 0);
    return losses;
  }

  /** Whether weights that are each too small drop a host below the next together. */
  private static boolean smallWeightsAddUp(List<Member> ranked) {
    for (int i = 1; i < ranked.size(); i++) {
      Member member = ranked.get(i - 1);
      int next = ranked.get(i).priority(0);
      int sum =
          losses(member).values().stream()
              .filter(loss -> member.priority(loss) >= next)
              .reduce(0, Integer::sum);
      if (member.priority(sum) < next) {
        return true;
      }
    }
    return false;
  }

  /** Reports if some combination of failures orders two hosts otherwise than in keepalived. */
  private void compareSums() {
    if (service.members().stream().allMatch(member -> losses(member).size() < 2)) {
      return;
    }
    List<WeightSums> better = new ArrayList<>();
    for (Member member : service.ranked()) {
      var sums = new WeightSums(member::priority);
      losses(member).forEach((name, loss) -> sums.add(weights.getOrDefault(name, 0), loss));
      if (!better.stream().allMatch(each -> each.agreesOn(sums))) {
        report.changed(
            service.lead().block(),
            "some combinations of failures now select another host: the lowest sum of weights"
                + " wins, and the priority only breaks a tie");
        return;
      }
      better.add(sums);
    }
  }

  private static List<String> keys(List<String> argv, Tracker tracker) {
    Probe probe = tracker.probe();
    boolean reverse = tracker.reverse();
    String tcp = reverse ? null : Script.tcpTarget(argv);
    List<String> lines = new ArrayList<>();
    if (tcp != null) {
      lines.add("    tcp: " + Text.yaml(tcp));
    } else {
      boolean negate = reverse && !argv.getFirst().equals(Script.PLACEHOLDER);
      lines.add(
          "    exec: "
              + Text.yaml(
                  negate ? List.of("/bin/sh", "-c", "! " + ShellWords.command(argv)) : argv));
      if (probe.script().user() != null) {
        lines.add("    user: " + Text.yaml(probe.script().user()));
      }
    }
    lines.add("    interval: " + Text.duration(probe.interval()));
    lines.add("    timeout: " + Text.duration(probe.timeout()));
    lines.add("    rise: " + (reverse ? probe.fall() : probe.rise()));
    lines.add("    fall: " + (reverse ? probe.rise() : probe.fall()));
    return lines;
  }

  /** Whether a failure changes the order of the hosts. Reports where demotion is not the same. */
  private boolean moves(Map<Integer, Tracker> byHost) {
    Collection<Tracker> all = byHost.values();
    List<Member> ranked = service.ranked();
    boolean some = false;
    boolean always = true;
    for (int i = 0; i < ranked.size(); i++) {
      Tracker tracker = byHost.get(ranked.get(i).host().number());
      if (tracker == null) {
        continue;
      }
      int failed = tracker.weight() == 0 ? 0 : ranked.get(i).priority(Math.abs(tracker.weight()));
      some |= failed == 0;
      for (Member lower : ranked.subList(i + 1, ranked.size())) {
        // A backup takes over only from a lower priority, not from an equal one.
        some |= failed < lower.priority(0);
        always &= failed < lower.priority(0);
      }
    }
    if (!allFiles) {
      note(
          Kind.CHANGED, all, "a failure now demotes the host; import all files to test the weight");
      return true;
    }
    if (!some && smallWeightsAddUp) {
      note(
          Kind.CHANGED,
          all,
          "its weight moved the IPs only together with others; now its failure alone does, so"
              + " join the scripts in one check if all must fail");
      return true;
    }
    if (!some) {
      note(
          Kind.MISSING,
          all,
          "its weight alone is too small to change the order, so the check is commented out;"
              + " enable it if its failure should move the IPs, or if the script has side effects");
    } else if (ranked.stream().allMatch(member -> member.lead().failback() == Instance.NEVER)) {
      note(Kind.CHANGED, all, "with nopreempt a weight moved no IP; a failure now does");
    } else if (!always) {
      note(Kind.CHANGED, all, "its weight ranked a host below only some others; now it ranks last");
    }
    return some;
  }

  private void note(Kind kind, Collection<Tracker> trackers, String text) {
    trackers.forEach(tracker -> report.add(kind, tracker.entry(), text));
  }
}
