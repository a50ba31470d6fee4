package dev.starling.histories.script;

import dev.starling.histories.script.Setup.Option;
import dev.starling.histories.script.Simulation.Feature;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads one script: the line {@code hosts}, further settings, and then the steps. */
final class ScriptParser {
  private static final int HOSTS_MAX = 9;

  /** The faults with which a cluster comes to rest, so that they need no duration. */
  private static final List<FaultKind> LASTING =
      List.of(
          Kind.DRAIN,
          Kind.WEB,
          Kind.DB,
          SimulatedKind.APPS,
          SimulatedKind.ROUTE,
          SimulatedKind.CLOSED_PORTS);

  private final String file;
  private final Map<String, Consumer<Tokens>> settings = new TreeMap<>();
  private final Map<String, Consumer<Tokens>> steps = new TreeMap<>();
  private final Set<String> given = new HashSet<>();
  private final Set<Line.End> open = new HashSet<>();
  private final List<Expected> expected = new ArrayList<>();
  private final List<Line> lines = new ArrayList<>();
  private List<String> hosts = List.of();
  private List<Option> options = List.of();
  private List<String> prefer = List.of();
  private String webFailback = Setup.of(2).webFailback();
  private String dnsFailback = Setup.of(2).dnsFailback();
  private Pace pace = Pace.QUEUED;
  private List<Feature> features = List.of();
  private OptionalLong timing = OptionalLong.empty();

  ScriptParser(String file) {
    this.file = file;
    settings.put("hosts", in -> hosts = Setup.of((int) in.number(2, HOSTS_MAX)).hosts());
    settings.put("options", in -> options = in.list(() -> in.constant(Option.values())));
    settings.put("prefer", in -> prefer = in.list(() -> in.oneOf(hosts)));
    settings.put("web-failback", in -> webFailback = failback(in));
    settings.put("dns-failback", in -> dnsFailback = failback(in));
    settings.put("pace", in -> pace = in.constant(Pace.values()));
    settings.put("simulate", in -> features = in.list(() -> in.constant(Feature.values())));
    settings.put(
        "timing", in -> timing = OptionalLong.of(in.number(Long.MIN_VALUE, Long.MAX_VALUE)));
    settings.put("expect", in -> expected.add(expectation(in)));
    steps.put("wait", in -> lines.add(new Line.Wait(in.millis())));
    steps.put("allow", in -> lines.add(in.constant(Line.Limit.values())));
    steps.put("end", in -> lines.add(end(in)));
    steps.put("ips", in -> lines.add(ips(in)));
    for (Line.Mark mark : Line.Mark.values()) {
      steps.put(Words.of(mark), _ -> lines.add(mark));
    }
    Stream.<FaultKind>concat(Stream.of(Kind.values()), Stream.of(SimulatedKind.values()))
        .forEach(kind -> steps.put(kind.word(), in -> lines.add(fault(kind, in))));
  }

  Script parse(String text) {
    int number = 0;
    for (String line : text.lines().takeWhile(it -> !it.strip().equals(ScriptFile.END)).toList()) {
      number++;
      Tokens in = new Tokens(file + ":" + number, line);
      if (!in.isEmpty()) {
        read(in);
        in.requireEnd();
      }
    }
    if (hosts.isEmpty()) {
      throw new ScriptException(file + ":1: the script is empty; begin it with 'hosts 3'");
    }
    return new Script(
        new Setup(hosts.size(), Set.copyOf(options), prefer, webFailback, dnsFailback),
        pace,
        new Simulation(Set.copyOf(features), timing),
        expected,
        lines);
  }

  private void read(Tokens in) {
    String word = hosts.isEmpty() ? in.matching("hosts", "'hosts' first") : in.word("a word");
    Consumer<Tokens> reader = settings.getOrDefault(word, steps.get(word));
    if (reader == null) {
      throw in.error(
          "'%s' is unknown; the settings are %s; the steps are %s"
              .formatted(
                  word, String.join(", ", settings.keySet()), String.join(", ", steps.keySet())));
    }
    if (settings.containsKey(word)) {
      if (!lines.isEmpty()) {
        throw in.error("the setting '" + word + "' belongs above the first step");
      }
      if (!given.add(word) && !word.equals("expect")) {
        throw in.error("'" + word + "' is set twice");
      }
    }
    reader.accept(in);
  }

  private static String failback(Tokens in) {
    return in.matching(Setup.NEVER + "|[0-3]s", "never, or whole seconds from 0s to 3s");
  }

  private static Expected expectation(Tokens in) {
    Expected.Place place = in.constant(Expected.Place.values());
    String rest = in.rest();
    int colon = rest.indexOf(": ");
    if (colon < 1) {
      throw in.unexpected("'FINDING: CAUSE'", rest);
    }
    return new Expected(place, rest.substring(0, colon), rest.substring(colon + 2));
  }

  private Line fault(FaultKind kind, Tokens in) {
    List<String> targets = new ArrayList<>(hosts);
    targets.addAll(List.of(Step.PRIMARY, Step.STANDBY, Step.LAST_STANDBY));
    String target = kind.strikesOneHost() ? in.oneOf(targets) : Step.ALL;
    if (kind == Kind.SHARED && !options.contains(Option.SHARED_CHECK)) {
      throw in.error("'shared' needs the option shared-check");
    }
    if (!in.isEmpty() || !LASTING.contains(kind)) {
      in.matching("for", "'for' and a time");
      return new Line.Fault(kind, target, in.millis());
    }
    if (pace != Pace.EXACT || !hosts.contains(target)) {
      throw in.error("a fault without 'for' needs 'pace exact' and the name of a host");
    }
    if (!open.add(new Line.End(kind, target))) {
      throw in.error("'" + kind.word() + " " + target + "' is already under way");
    }
    return new Line.Fault(kind, target, Line.Fault.OPEN);
  }

  private Line end(Tokens in) {
    List<String> words = LASTING.stream().map(FaultKind::word).toList();
    String word = in.oneOf(words);
    Line.End end = new Line.End(LASTING.get(words.indexOf(word)), in.oneOf(hosts));
    if (!open.remove(end)) {
      throw in.error("no '" + word + " " + end.host() + "' without 'for' is under way");
    }
    return end;
  }

  private Line ips(Tokens in) {
    return new Line.Ips(in.oneOf(hosts), in.list(() -> (int) in.number(1, Line.Ips.COUNT)));
  }
}
