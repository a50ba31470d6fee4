package dev.starling.chaos.history;

import dev.starling.chaos.history.judge.CommandRun;
import dev.starling.chaos.history.judge.Episode;
import dev.starling.chaos.history.judge.Finding;
import dev.starling.chaos.history.judge.Move;
import dev.starling.chaos.history.judge.Observations;
import dev.starling.chaos.history.judge.Seconds;
import dev.starling.histories.script.Service;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes the faults, moves, commands and findings of a history as one list in the order of time.
 */
final class Story {
  private record Line(double at, String label, String text) {}

  private Story() {}

  static String timeline(Observations seen, List<Finding> findings) {
    List<Line> lines = new ArrayList<>();
    for (String ip : seen.ips()) {
      String name = Service.of(ip).word() + " " + ip;
      seen.ownersOf(ip).stream()
          .flatMap(sample -> sample.hosts().stream())
          .findFirst()
          .ifPresent(host -> lines.add(new Line(0, "owner", name + " is on " + host)));
      for (Move move : Move.of(seen, ip)) {
        String gap = Seconds.text(move.at() - move.lastServed());
        String text = "%s from %s to %s, after %s s".formatted(name, move.from(), move.to(), gap);
        lines.add(new Line(move.at(), "move", text));
      }
    }
    for (Episode each : seen.episodes()) {
      String text = each.kind().story(each.host()) + ", until " + Seconds.text(each.to());
      lines.add(new Line(each.from(), "fault", text));
      lines.add(new Line(each.to(), "over", each.kind().word() + " of " + each.host()));
    }
    for (CommandRun run : seen.commands()) {
      String command = run.claim() ? "onClaim" : "onRelease";
      lines.add(
          new Line(run.at(), "command", "%s %s (%s)".formatted(run.host(), command, run.reason())));
    }
    for (Finding finding : findings) {
      lines.add(new Line(finding.at(), "FINDING", finding.rule().words() + ": " + finding.text()));
    }
    return lines.stream()
        .sorted(Comparator.comparingDouble(Line::at))
        .map(line -> "%7s  %-8s %s".formatted(Seconds.text(line.at()), line.label(), line.text()))
        .distinct()
        .collect(Collectors.joining("\n"));
  }
}
