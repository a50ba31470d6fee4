package dev.starling.histories.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PairScriptTest {
  @Test
  void randomScriptsHaveEveryOperationAndAreReadBack() {
    Set<PairStep.Verb> verbs = new HashSet<>();
    for (int seed = 0; seed < 50; seed++) {
      PairScript script = PairScript.random(seed, PairScript.SECONDS);
      script.steps().forEach(step -> verbs.add(step.verb()));
      assertThat(PairScript.parse(Path.of(script.name()), script.text())).isEqualTo(script);
    }
    assertThat(verbs).containsExactlyInAnyOrder(PairStep.Verb.values());
  }

  @Test
  void theStoredScriptsAreValid() {
    assertThat(PairScript.select(Path.of(".."), ScriptFile.ALL)).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "flush n3", "power all for 1s", "weight n1 0", "drain n1", "wait 1s 2s"})
  void aMistakeNamesItsLine(String line) {
    assertThatThrownBy(() -> PairScript.parse(Path.of("file"), "hosts 2\ncompare balance\n" + line))
        .isInstanceOf(ScriptException.class)
        .hasMessageStartingWith("file:3: ");
  }
}
