package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BgpLabCommandTest {
  @Test
  void theHelpDescribesEveryOptionAndFault() throws IOException {
    String help = Files.readString(Path.of("../bin/lab")).replaceAll(" +", " ");

    assertThat(BgpLabCommand.commandLine().getCommandSpec().optionsMap().keySet())
        .allSatisfy(option -> assertThat(help).contains("# " + option + " "));
    assertThat(BgpFault.values())
        .allSatisfy(fault -> assertThat(help).contains("# " + fault.word() + " it"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--runs=0", "--fault=cut", "--detection=ospf", "--nodes=3"})
  void refusesWrongOptions(String option) {
    assertThat(BgpLabCommand.commandLine().execute("--bgp", option)).isEqualTo(2);
  }
}
