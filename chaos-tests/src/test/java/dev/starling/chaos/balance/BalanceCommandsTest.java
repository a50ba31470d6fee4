package dev.starling.chaos.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.observe.StreamClient.Fate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class BalanceCommandsTest {
  @ParameterizedTest
  @ValueSource(strings = {"../bin/lab", "../bin/bench"})
  void theHelpNamesTheOption(String script) throws IOException {
    assertThat(Files.readString(Path.of(script))).contains("#   --balance ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--nodes=3", "--runs=2", "--connections"})
  void otherOptionsEndWithTwo(String option) {
    assertThat(new CommandLine(new BalanceLabCommand()).execute("--balance", option)).isEqualTo(2);
    assertThat(new CommandLine(new BalanceBenchCommand()).execute("--balance", option))
        .isEqualTo(2);
  }

  @Test
  void theLabPassesOnlyIfOtherNodesHadConnectionsAndKeptAll() {
    var kept = new Fate("n2", 0, OptionalLong.empty(), 200);
    assertThat(passes(kept)).isTrue();
    assertThat(passes(kept, new Fate("n3", 0, OptionalLong.of(1), 0))).isFalse();
    assertThat(passes()).isFalse();
  }

  private static boolean passes(Fate... survivors) {
    return new PowerCut.Outcome(new TreeMap<>(), List.of(survivors), new TreeMap<>()).passed();
  }
}
