package dev.starling.histories.script;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes a script, without the settings that have their default. */
final class ScriptWriter {
  private final List<String> out = new ArrayList<>();

  private ScriptWriter() {}

  static String text(Script script) {
    ScriptWriter writer = new ScriptWriter();
    writer.addSettings(script);
    writer.out.add("");
    script.lines().forEach(line -> writer.out.add(spell(line)));
    return String.join("\n", writer.out) + "\n";
  }

  private void addSettings(Script script) {
    Setup setup = script.setup();
    Setup usual = Setup.of(setup.hostCount());
    out.add("hosts " + setup.hostCount());
    add("options", words(setup.options()), "");
    add("prefer", String.join(" ", setup.prefer()), "");
    add("web-failback", setup.webFailback(), usual.webFailback());
    add("dns-failback", setup.dnsFailback(), usual.dnsFailback());
    add("pace", Words.of(script.pace()), Words.of(Pace.QUEUED));
    add("simulate", words(script.simulation().features()), "");
    script.simulation().timing().ifPresent(seed -> out.add("timing " + seed));
    for (Expected each : script.expected()) {
      out.add("expect %s %s: %s".formatted(Words.of(each.place()), each.finding(), each.cause()));
    }
  }

  private void add(String setting, String value, String usual) {
    if (!value.equals(usual)) {
      out.add(setting + " " + value);
    }
  }

  private static String words(Set<? extends Enum<?>> constants) {
    return constants.stream().map(Words::of).sorted().collect(Collectors.joining(" "));
  }

  private static String spell(Line line) {
    return switch (line) {
      case Line.Fault(FaultKind kind, String target, long millis) ->
          kind.word()
              + (kind.strikesOneHost() ? " " + target : "")
              + (millis == Line.Fault.OPEN ? "" : " for " + seconds(millis));
      case Line.End(FaultKind kind, String host) -> "end " + kind.word() + " " + host;
      case Line.Wait(long millis) -> "wait " + seconds(millis);
      case Line.Ips(String host, List<Integer> numbers) ->
          "ips " + host + numbers.stream().map(each -> " " + each).collect(Collectors.joining());
      case Line.Mark mark -> Words.of(mark);
      case Line.Limit limit -> "allow " + Words.of(limit);
    };
  }

  private static String seconds(long millis) {
    return BigDecimal.valueOf(millis, 3).stripTrailingZeros().toPlainString() + "s";
  }
}
