package dev.starling.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.script.History;
import dev.starling.chaos.history.script.Scripted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class HistoryCommandTest {
  private final HistoryCommand command = new HistoryCommand();
  private final CommandLine line = new CommandLine(command);

  @Test
  void theLaunchersHelpNamesEveryOptionAndScript() throws IOException {
    String help = Files.readString(Path.of("../bin/soak"));

    assertThat(line.getCommandSpec().optionsMap().keySet())
        .allSatisfy(name -> assertThat(help).contains("#   " + name));
    assertThat(Scripted.values()).allSatisfy(each -> assertThat(help).contains(each.word()));
  }

  @Test
  void theSeedsCountUpAfterTheScripts() {
    line.parseArgs("--histories", "2", "--seed", "41", "--script", "switch-pause");

    assertThat(command.histories())
        .extracting(History::name)
        .containsExactly("switch-pause", "seed-41", "seed-42");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--nodes 2",
        "--minutes 0",
        "--jobs 2",
        "--histories 0",
        "--script none",
        "--histories 1 --jobs 0",
        "--histories 1 --seconds 601",
        "--histories 1 --minutes 1",
        "--script all --speaker no-such-program"
      })
  void wrongOptionsEndWithTwo(String arguments) {
    assertThat(line.execute(arguments.split(" ", -1))).isEqualTo(2);
  }
}
