package dev.starling.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.judge.Finding;
import dev.starling.histories.script.Expected;
import dev.starling.histories.script.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class HistoryCommandTest {
  private final HistoryCommand command = new HistoryCommand(Path.of(".."));
  private final CommandLine line = new CommandLine(command);

  @Test
  void theLaunchersHelpNamesEveryOption() throws IOException {
    String help = Files.readString(Path.of("../bin/soak"));

    assertThat(line.getCommandSpec().optionsMap().keySet())
        .allSatisfy(name -> assertThat(help).contains("#   " + name));
  }

  @Test
  void theSeedsCountUpAfterTheScripts() {
    line.parseArgs("--histories", "2", "--seed", "41", "--script", "switch-pause");

    assertThat(command.histories())
        .extracting(History::name)
        .containsExactly("switch-pause", "seed-41", "seed-42");
  }

  @Test
  void allSelectsEachStoredScriptOnce() {
    line.parseArgs("--script", "all", "--script", "switch-pause");
    List<String> rules = Stream.of(Finding.Rule.values()).map(Finding.Rule::words).toList();

    assertThat(command.histories())
        .extracting(History::name)
        .containsOnlyOnce(
            "firewall-reload",
            "shared-check",
            "switch-pause",
            "lost-datagrams",
            "stalled-standby",
            "absent-standbys");
    assertThat(command.histories())
        .flatMap(History::expected)
        .map(Expected::finding)
        .isSubsetOf(rules);
  }

  @Test
  void aScriptPassesOnlyWithTheFindingsThatItExpectsInTheLab(@TempDir Path folder)
      throws IOException {
    Path file = folder.resolve("mine.txt");
    Files.writeString(file, "hosts 2\nexpect lab outage: a cause\nexpect simulation crash: other");
    line.parseArgs("--script", file.toString());

    assertThat(outcome(Finding.Rule.OUTAGE).summary()).contains("passed mine", "expected: a cause");
    assertThat(outcome(Finding.Rule.CRASH).passed()).isFalse();
  }

  @Test
  void noScriptCanExpectASeriousFinding(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("mine.txt");
    Files.writeString(file, "hosts 2\nexpect lab two primaries: a cause");
    line.parseArgs("--script", file.toString());

    assertThat(outcome(Finding.Rule.TWO_PRIMARIES).passed()).isFalse();
  }

  private Outcome outcome(Finding.Rule rule) {
    return new Outcome(
        command.histories().getFirst(), List.of(new Finding(rule, 1, "")), Optional.empty(), "");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--jobs 2",
        "--histories 0",
        "--script none",
        "--script pom.xml",
        "--histories 1 --jobs 0",
        "--histories 1 --seconds 601",
        "--script all --speaker no-such-program"
      })
  void wrongOptionsEndWithTwo(String arguments) {
    assertThat(line.execute(arguments.split(" ", -1))).isEqualTo(2);
  }
}
